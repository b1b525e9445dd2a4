// Runs the macOS code paths on Linux, without /proc and without GNU tools.

// @module-tag search

import { describe } from 'vitest';
import { installOffline } from '../support/offline-install.ts';
import { missing } from '../support/prerequisites.ts';
import { PlatformProject, testRealProcesses, testNodeOnlyFeatures } from './platforms.ts';

describe.skipIf(missing('namespaces', 'busybox'))('with the platform set to macOS', () => {
  const project = new PlatformProject('unshare -Urm sh as-macos.sh node', installOffline);
  testRealProcesses(project, ['partition', 'tear']);
  testNodeOnlyFeatures(project);
});
