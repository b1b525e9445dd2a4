/** Decides which faults a run may still get. A run gets at most one. */

import type { RequestFault } from '../engine/pending-event.ts';
import type { World } from '../engine/world.ts';
import { SETUP_OWNER } from '../engine/world.ts';
import type { Message, Origin, ServiceLimit } from './host.ts';
import type { ServiceSettings } from './options.ts';
import { isFenced } from '../../wire/sender.ts';
import type { Workers } from './workers.ts';

export class Faults {
  hasOccurred = false;
  mayCrash = false;
  unchecked: readonly ServiceLimit[] = [];
  /** By service and kind of event. Pending events share these lists, so they are changed in place. */
  readonly #lists = new Map<string, RequestFault[]>();

  beginRun(world: World, services: readonly ServiceSettings[], mayCrash: boolean): void {
    this.hasOccurred = false;
    this.mayCrash = mayCrash;
    if (mayCrash) world.faults.set('crashes', 0);
    for (const { name, faults, losesResponses } of services) {
      this.#lists
        .set(`${name} question`, mayCrash ? [...faults, 'crash'] : [...faults])
        .set(`${name} answer`, losesResponses ? ['lost'] : []);
      if (faults.length > 0 || losesResponses) world.faults.set(name, 0);
    }
  }

  of({ mayFail, service, kind }: Message): readonly RequestFault[] {
    return mayFail === false ? [] : (this.#lists.get(`${service.name} ${kind}`) ?? []);
  }

  /** Records a fault that a schedule chose. Returns false if it cannot be injected. */
  take(world: World, fault: RequestFault, { origin, service }: Message): boolean {
    if (isFenced(origin) || (fault === 'crash' && !(this.mayCrash && origin.instance)))
      return false;
    world.faults.set(fault === 'crash' ? 'crashes' : service.name, 1);
    this.hasOccurred = true;
    this.end('crash');
    return true;
  }

  /** A job that is only recovered after the run has ended would look lost. */
  noteDelivery({ owner, instance }: Origin, workers: Workers): void {
    if (owner !== SETUP_OWNER || instance === undefined) return;
    workers.isActive = true;
    if (workers.canRecover || !this.mayCrash) return;
    this.end('crash');
    this.unchecked = [{ code: 'slow-recovery' }];
  }

  end(kind: 'crash' | 'network'): void {
    if (kind === 'crash') this.mayCrash = false;
    const isKept = (fault: RequestFault): boolean => (fault === 'crash') !== (kind === 'crash');
    for (const list of this.#lists.values()) list.splice(0, Infinity, ...list.filter(isKept));
  }
}
