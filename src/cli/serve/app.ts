// The HTTP routes of `linlab serve`. Only POST requests delete files or run scenarios.

import { Readable } from 'node:stream';
import type { FileHandle } from 'node:fs/promises';
import type { Context as HonoContext } from 'hono';
import { Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import type { ComparedCampaign } from '../../report/report.ts';
import { compareCampaigns, renderComparison } from '../../report/report.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import { loadCampaignSummary } from '../../runner/campaign/summary.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';
import { VERSION } from '../../runner/version.ts';
import type { Campaign, CampaignFile } from './campaigns.ts';
import {
  findCampaign,
  isDirectory,
  listCampaigns,
  deleteCampaign,
  listCampaignFiles,
  openFile,
} from './campaigns.ts';
import { newEventStreamHandler } from './events.ts';
import type { Guard } from './guard.ts';
import { pageHeaders, PLAIN_HEADERS, sandboxHeaders } from './guard.ts';
import type { Environment, RequestContext } from './middleware.ts';
import { accessControl, csrfProtection, redirect } from './middleware.ts';
import type { CampaignDetails } from './pages/campaign-page.ts';
import { campaignBody, campaignPage, deletePage, directoryPage } from './pages/campaign-page.ts';
import { loadFindingSummaries } from './finding-summaries.ts';
import type { Page } from './pages/layout.ts';
import { renderLayout } from './pages/layout.ts';
import type { Filter } from './pages/list-page.ts';
import { listBody, listPage } from './pages/list-page.ts';
import { comparePage } from './pages/compare-page.ts';
import { messagePage, replayBody, replayPage } from './pages/replay-page.ts';
import type { Replays } from './replays.ts';
import { checkZipLimits, zipName, streamZip } from './zip.ts';
import { PROGRESS_FILE } from '../../runner/campaign/layout.ts';
import { parseFileUrl } from './pages/components.ts';
import type { UserSystem } from './replay-target.ts';
import { chooseTarget, resolveTarget } from './replay-target.ts';

type Status = 200 | 404 | 409 | 429;

export interface ServerConfig {
  readonly io: Io;
  /** The absolute path of the served directory, with symbolic links resolved. */
  readonly root: string;
  /** The served directory as displayed to users. */
  readonly displayRoot: string;
  readonly guard: Guard;
  readonly replays: Replays;
  /** The system of `--system`, which replays the scenarios that need it. */
  readonly userSystem: UserSystem | null;
  /** Aborts when the server shuts down. */
  readonly stopped: AbortSignal;
}

/** The request body limit. The only valid bodies are small forms. */
const BODY_BYTES_MAX = 16_384;

async function sendPage(c: RequestContext, page: Page, status: Status = 200): Promise<Response> {
  const { text, policy } = await renderLayout(page);
  return c.html(text, status, pageHeaders(policy));
}

const notFound = (c: RequestContext): Promise<Response> =>
  sendPage(c, messagePage('Not found', 'This page does not exist or has been deleted.'), 404);

function filterOf(c: RequestContext): Filter {
  const { text = '', verdict = '', system = '' } = c.req.query();
  return { text, verdict, system };
}

async function loadCampaignDetails(
  config: ServerConfig,
  campaign: Campaign,
): Promise<CampaignDetails> {
  const { status } = campaign;
  const files = listCampaignFiles(campaign);
  const isResumable =
    status.kind !== 'running' && files.some((file) => file.name === PROGRESS_FILE);
  const campaignPath =
    campaign.name === '.' ? config.displayRoot : `${config.displayRoot}/${campaign.name}`;
  const resume = isResumable
    ? `${config.io.command} run --resume ${quoteArgument(campaignPath)}`
    : null;
  const replayOf: CampaignDetails['replayOf'] = (system) =>
    chooseTarget(config.userSystem, campaign, system);
  const csrfToken = config.guard.csrfToken;
  const summaries = await loadFindingSummaries(campaign, files);
  return { files, summaries, csrfToken, replayOf, resume };
}

/** Calls `handler` with the named campaign, or responds with 404 if there is no such campaign. */
async function withCampaign(
  c: RequestContext,
  { root }: ServerConfig,
  name: unknown,
  handler: (campaign: Campaign) => Promise<Response>,
): Promise<Response> {
  const campaign = typeof name === 'string' ? await findCampaign(root, name) : null;
  return campaign === null ? notFound(c) : handler(campaign);
}

const CONTENT_TYPES: readonly (readonly [string, string])[] = [
  ['.html', 'text/html; charset=utf-8'],
  ['.json', 'application/json; charset=utf-8'],
];

function contentTypeOf(name: string): string {
  return (
    CONTENT_TYPES.find(([extension]) => name.endsWith(extension))?.[1] ??
    'text/plain; charset=utf-8'
  );
}

function fileResponse(c: RequestContext, handle: FileHandle, name: string): Response {
  // A node can give its files any name, but a header allows few characters.
  const fileName = encodeURIComponent(name.split('/').at(-1) ?? '');
  const headers = {
    ...sandboxHeaders(false),
    'Content-Type': contentTypeOf(name),
    'Content-Disposition': `inline; filename="${fileName}"`,
  };
  const stream = Readable.toWeb(handle.createReadStream()) as ReadableStream;
  return c.body(stream, 200, headers);
}

async function sendFile(c: RequestContext, campaign: Campaign, name: string): Promise<Response> {
  const files = listCampaignFiles(campaign);
  const file = files.find((entry) => entry.name === name);
  if (file === undefined) return notFound(c);
  if (isDirectory(file)) return sendPage(c, directoryPage(campaign, name, files));
  const handle = await openFile(campaign, file);
  return handle === null ? notFound(c) : fileResponse(c, handle, name);
}

function zipResponse(
  c: RequestContext,
  campaign: Campaign,
  files: readonly CampaignFile[],
): Response {
  const headers = {
    ...PLAIN_HEADERS,
    'Content-Type': 'application/zip',
    'Content-Disposition': `attachment; filename="${zipName(campaign)}.zip"`,
  };
  const stream = Readable.toWeb(Readable.from(streamZip(campaign, files))) as ReadableStream;
  return c.body(stream, 200, headers);
}

function addCampaigns(app: Hono<Environment>, config: ServerConfig): void {
  const { root, displayRoot } = config;
  const events = newEventStreamHandler(config.stopped);
  app.get('/', async (c) =>
    sendPage(c, listPage(await listCampaigns(root), displayRoot, filterOf(c))),
  );
  app.get('/events', (c) => {
    const filter = filterOf(c);
    return events(c, async () => {
      return {
        html: listBody(await listCampaigns(root), displayRoot, filter).html,
        isFinal: false,
      };
    });
  });
  app.get('/campaign', (c) =>
    withCampaign(c, config, c.req.query('name'), async (campaign) =>
      sendPage(c, campaignPage(campaign, await loadCampaignDetails(config, campaign))),
    ),
  );
  app.get('/campaign/events', (c) =>
    withCampaign(c, config, c.req.query('name'), (campaign) =>
      Promise.resolve(
        events(c, async () => {
          const current = await findCampaign(root, campaign.name);
          if (current === null) return null;
          const { html } = campaignBody(current, await loadCampaignDetails(config, current));
          return { html, isFinal: current.status.kind !== 'running' };
        }),
      ),
    ),
  );
  app.get('/files/*', (c) => {
    const { name, file = '' } = parseFileUrl(c.req.url) ?? {};
    return withCampaign(c, config, name, (campaign) => sendFile(c, campaign, file));
  });
  app.get('/campaign/zip', (c) =>
    withCampaign(c, config, c.req.query('name'), async (campaign) => {
      const files = listCampaignFiles(campaign);
      const why = checkZipLimits(files);
      return why === null
        ? zipResponse(c, campaign, files)
        : sendPage(c, messagePage('Too large for a zip file', why), 409);
    }),
  );
}

/**
 * Returns the two selected campaigns, older first. Returns null unless exactly two finished
 * campaigns are selected.
 */
async function selectedCampaigns(
  c: RequestContext,
  { root }: ServerConfig,
): Promise<readonly [Campaign, Campaign] | null> {
  const names = new Set(c.req.queries('name'));
  const found = (await listCampaigns(root)).filter(({ name }) => names.has(name));
  const [later, earlier, ...others] = found.filter(({ status }) => status.kind === 'ended');
  if (earlier === undefined || later === undefined || others.length > 0) return null;
  return [earlier, later];
}

function addComparison(app: Hono<Environment>, config: ServerConfig): void {
  const rejectSelection = (c: RequestContext): Promise<Response> =>
    sendPage(
      c,
      messagePage('Select two campaigns', 'A comparison needs exactly two finished campaigns.'),
      409,
    );
  app.get('/compare', async (c) => {
    const selection = await selectedCampaigns(c, config);
    return selection === null ? rejectSelection(c) : sendPage(c, comparePage(selection));
  });
  app.get('/compare/report', async (c) => {
    const selection = await selectedCampaigns(c, config);
    if (selection === null) return rejectSelection(c);
    const sides = selection.map(async ({ name, path }): Promise<ComparedCampaign> => {
      return { name, campaign: await loadCampaignSummary(config.io, path) };
    });
    const [first, second] = await Promise.all(sides);
    if (first === undefined || second === undefined) return notFound(c);
    const comparison = compareCampaigns(first.campaign, second.campaign);
    const page = await renderComparison({ first, second, comparison, version: VERSION });
    return c.html(page, 200, sandboxHeaders(true));
  });
}

const rejectRunningCampaign = (c: RequestContext): Promise<Response> =>
  sendPage(
    c,
    messagePage('Campaign is running', 'A running campaign cannot be deleted. Interrupt it first.'),
    409,
  );

function addDeletion(app: Hono<Environment>, config: ServerConfig): void {
  app.get('/campaign/delete', (c) =>
    withCampaign(c, config, c.req.query('name'), async (campaign) =>
      campaign.status.kind === 'running'
        ? rejectRunningCampaign(c)
        : sendPage(c, deletePage(campaign, listCampaignFiles(campaign), config.guard.csrfToken)),
    ),
  );
  app.post('/campaign/delete', async (c) => {
    const { name } = await c.req.parseBody();
    return withCampaign(c, config, name, async (campaign) => {
      if (campaign.status.kind === 'running') return rejectRunningCampaign(c);
      deleteCampaign(config.root, campaign);
      return redirect(c, '/');
    });
  });
}

function addReplays(app: Hono<Environment>, config: ServerConfig): void {
  const { replays, guard } = config;
  const events = newEventStreamHandler(config.stopped);
  const idOf = (c: RequestContext): string => c.req.query('id') ?? '';
  app.post('/replay', async (c) => {
    const { campaign: name, file, host } = await c.req.parseBody();
    return withCampaign(c, config, name, async (campaign) => {
      const path = typeof file === 'string' ? file : '';
      const listed = listCampaignFiles(campaign).find((entry) => entry.name === path);
      const found = await resolveTarget(config.userSystem, campaign, listed);
      if ('why' in found)
        return sendPage(c, messagePage('Cannot replay this scenario', found.why), 409);
      const replay = replays.start({
        campaign: campaign.name,
        file: path,
        path: `${campaign.path}/${path}`,
        ...found,
        ...((host === 'zeromq' || host === 'sim') && { host }),
      });
      const busy =
        'The limit on concurrent replays has been reached. Wait for a replay to finish, or cancel one.';
      if (replay === null) return sendPage(c, messagePage('Too many replays', busy), 429);
      return redirect(c, `/replay?id=${replay.id}`);
    });
  });
  app.get('/replay', async (c) => {
    const replay = replays.get(idOf(c));
    return replay === null ? notFound(c) : sendPage(c, replayPage(replay, guard.csrfToken));
  });
  app.get('/replay/events', (c) =>
    events(c, () => {
      const replay = replays.get(idOf(c));
      if (replay === null) return Promise.resolve(null);
      const { html } = replayBody(replay, guard.csrfToken);
      return Promise.resolve({ html, isFinal: replay.state.kind !== 'running' });
    }),
  );
  app.get('/replay/report', (c) => {
    const state = replays.get(idOf(c))?.state;
    if (state?.kind !== 'done') return notFound(c);
    return c.html(state.report, 200, sandboxHeaders(c.req.query('framed') === '1'));
  });
  app.post('/replay/cancel', async (c) => {
    const { id } = await c.req.parseBody();
    if (typeof id !== 'string' || replays.get(id) === null) return notFound(c);
    await replays.cancel(id);
    return redirect(c, `/replay?id=${id}`);
  });
}

/** Creates the HTTP application with all routes. */
export function newApp(config: ServerConfig): Hono<Environment> {
  const app = new Hono<Environment>();
  const tooLong = (c: HonoContext): Response =>
    c.text('The request body is too large.\n', 413, PLAIN_HEADERS);
  app.use(accessControl(config.guard));
  // Only POST requests have a body or side effects, so only they need the size limit and CSRF
  // check.
  app.on(
    'POST',
    '*',
    bodyLimit({ maxSize: BODY_BYTES_MAX, onError: tooLong }),
    csrfProtection(config.guard),
  );
  addCampaigns(app, config);
  addComparison(app, config);
  addDeletion(app, config);
  addReplays(app, config);
  app.notFound((c) => notFound(c as RequestContext));
  app.onError((error, c) => {
    printStderr(config.io, `linlab serve: ${error.stack ?? error.message}`);
    return c.text(
      'Internal server error. See the output of linlab serve for details.\n',
      500,
      PLAIN_HEADERS,
    );
  });
  return app;
}
