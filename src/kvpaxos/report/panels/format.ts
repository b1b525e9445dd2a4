// Formats kvpaxos commands, operations and results for the report.

import * as generic from '../../../report/view/format.ts';
import { unreachable } from '../../../base/assert.ts';
import { describeCommitResult } from '../../kv/describe-commit.ts';
import type { KvResult } from '../../kv/operation.ts';
import type { Command } from '../../protocol/command.ts';
import { describeConfiguration } from '../narrative/cluster-descriptions.ts';
import { STORE_WORDING } from '../narrative/descriptions.ts';
import { processName, requestName } from '../narrative/names.ts';
import { createFormatters, LABEL_TEXT_MAX, showValue } from '../../../report/view/format.ts';

export const showOperation = generic.showOperation.bind(null, STORE_WORDING);
export const showResult = generic.showResult.bind(null, STORE_WORDING);
export const showFault = generic.showFault.bind(null, STORE_WORDING);

/** Formats a result when the operation that produced it is unknown. */
export function showBareResult(result: KvResult, max: number): string {
  if (result !== null && typeof result === 'object')
    return describeCommitResult(result, createFormatters(max));
  return typeof result === 'boolean' ? String(result) : showValue(result, max);
}

export function showCommand(command: Command): string {
  switch (command.kind) {
    case 'noop':
      return 'no-op';
    case 'register':
      return `a session for ${processName(command.client)}`;
    case 'configure': {
      const { number } = command.configuration;
      return `configuration ${String(number)}: ${describeConfiguration(command.configuration)}`;
    }
    case 'request': {
      const request = requestName(command.client, command.request);
      return `${showOperation(command.operation, LABEL_TEXT_MAX)} of ${request}`;
    }
  }
  return unreachable(command);
}
