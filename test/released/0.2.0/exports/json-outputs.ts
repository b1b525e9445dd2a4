// The outputs of `linlab demo` and `linlab doctor` depend on the machine and have no schema, so
// their types are checked instead.

import type { DemoOutput } from '../../../../src/cli/demo/demo.ts';
import type { DoctorOutput } from '../../../../src/cli/commands/doctor.ts';
import type { Output } from '../../compatible.ts';
import type { CampaignOutput } from '../declarations/linlab.d.ts';

interface Probe {
  name: string;
  purpose: string;
  needed: boolean;
  found: boolean;
  text: string;
  advice: string | null;
}

export type Doctor = Output<
  { format: 'linlab/doctor@1'; ok: boolean; probes: readonly Probe[] },
  DoctorOutput
>;
export type Demo = Output<
  { format: 'linlab/demo@1'; ok: boolean; sound: CampaignOutput; planted: CampaignOutput | null },
  DemoOutput
>;
