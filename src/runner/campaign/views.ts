// Passes a campaign's progress to the user's display and to `live.json`.

import type { Progress } from '../../lab/campaign/progress.ts';
import type { LiveFile } from './live-file.ts';

export interface ProgressView {
  update(progress: Progress): void;
  /** Prints a permanent line that progress updates do not overwrite. */
  log(text: string): void;
  /** Clears the progress line. Call this after the last update. */
  end(): void;
}

interface CampaignViews {
  /** Shows and publishes the progress of the campaign's own cases. */
  readonly own: ProgressView;
  readonly ofStage: ProgressView;
}

/**
 * With stages, progress is measured against the limit of the whole campaign. The published counts
 * remain those of the campaign's own cases, as in its result.
 */
export function viewsOf(
  { stages, secondsMax }: { readonly stages?: unknown; readonly secondsMax: number | null },
  view: ProgressView,
  live: LiveFile,
  seconds: () => number,
): CampaignViews {
  const withWholeTime = (progress: Progress): Progress =>
    stages ? { ...progress, seconds: seconds(), secondsMax } : progress;
  let published: Progress | undefined;
  return {
    own: {
      ...view,
      update(progress) {
        published = withWholeTime(progress);
        view.update(published);
        live.update(published);
      },
    },
    ofStage: {
      ...view,
      update(progress) {
        const { phase, findings } = progress;
        view.update(withWholeTime(progress));
        if (published) live.update(withWholeTime({ ...published, phase, findings }));
      },
      end: () => undefined,
    },
  };
}
