// Checks every export of `linlab` against its released type. See ../../README.md.

import type { Arbitrary } from 'fast-check';
import * as now from 'linlab';
import type * as then from '../declarations/linlab.d.ts';
import type { Both, Input, Output } from '../../compatible.ts';

type Operations = { put: { key: Arbitrary<string>; value: Arbitrary<number> } };

export const ARMS: typeof then.ARMS = now.ARMS;
export const Aborted: typeof then.Aborted = now.Aborted;
export type Aborted = [
  Output<then.Aborted, now.Aborted>,
  Input<ConstructorParameters<typeof then.Aborted>, ConstructorParameters<typeof now.Aborted>>,
];
export type Arm = Both<then.Arm, now.Arm>;
export type Asked = Both<then.Asked, now.Asked>;
export type AskedNode = Output<then.AskedNode, now.AskedNode>;
export type Backend = Both<then.Backend, now.Backend>;
export type BatchResult = Both<then.BatchResult, now.BatchResult>;
export type BisectOutput = Both<then.BisectOutput, now.BisectOutput>;
export type BrokenCase = Both<then.BrokenCase, now.BrokenCase>;
export const CAMPAIGN_STRATEGIES: typeof then.CAMPAIGN_STRATEGIES = now.CAMPAIGN_STRATEGIES;
export const CORRECT_CODE: typeof then.CORRECT_CODE = now.CORRECT_CODE;
export const CORRECT_RULES: typeof then.CORRECT_RULES = now.CORRECT_RULES;
export const CORRECT_SESSION_RULES: typeof then.CORRECT_SESSION_RULES = now.CORRECT_SESSION_RULES;
export const CORRECT_STORE: typeof then.CORRECT_STORE = now.CORRECT_STORE;
export type CampaignOptions = Both<then.CampaignOptions, now.CampaignOptions>;
export type CampaignOutput = Both<then.CampaignOutput, now.CampaignOutput>;
export type CampaignRequest = Both<then.CampaignRequest, now.CampaignRequest>;
export type CampaignResult = Both<then.CampaignResult, now.CampaignResult>;
export type CampaignState = Both<then.CampaignState, now.CampaignState>;
export type CampaignStrategy = Both<then.CampaignStrategy, now.CampaignStrategy>;
export type CampaignSummary = Both<then.CampaignSummary, now.CampaignSummary>;
export type CaseStatistics = Both<then.CaseStatistics, now.CaseStatistics>;
export type Change = Both<then.Change, now.Change>;
export type ClientPlan = Both<then.ClientPlan, now.ClientPlan>;
export type ClusterNode = Output<then.ClusterNode, now.ClusterNode>;
export type ClusterPlan = Both<then.ClusterPlan, now.ClusterPlan>;
export type Code = Both<then.Code, now.Code>;
export type Configuration = Both<then.Configuration, now.Configuration>;
export type ConnectedNode = Output<
  then.ConnectedNode<string, string>,
  now.ConnectedNode<string, string>
>;
export type Coverage = Both<then.Coverage, now.Coverage>;
export type CustomFault = Both<then.CustomFault<string>, now.CustomFault<string>>;
export const DEFAULT_LIMITS: typeof then.DEFAULT_LIMITS = now.DEFAULT_LIMITS;
export const DEFAULT_SETTINGS: typeof then.DEFAULT_SETTINGS = now.DEFAULT_SETTINGS;
export type Draft = Both<then.Draft, now.Draft>;
export type DraftLimits = Both<then.DraftLimits, now.DraftLimits>;
export type Drawn = Both<then.Drawn, now.Drawn>;
export type End = Both<then.End, now.End>;
export type ErrorOutput = Both<then.ErrorOutput, now.ErrorOutput>;
export type Evidence = Both<then.Evidence, now.Evidence>;
export type EvidenceGap = Both<then.EvidenceGap, now.EvidenceGap>;
export type Expectation = Both<then.Expectation, now.Expectation>;
export const FAULT_KINDS: typeof then.FAULT_KINDS = now.FAULT_KINDS;
export const FOLDER_FAULTS: typeof then.FOLDER_FAULTS = now.FOLDER_FAULTS;
export type Failover = Output<then.Failover, now.Failover>;
export type Fault = Both<then.Fault, now.Fault>;
export type FaultKind = Both<then.FaultKind, now.FaultKind>;
export type FaultTools = Both<then.FaultTools<string>, now.FaultTools<string>>;
export type Finding = Both<then.Finding, now.Finding>;
export type FindingOutput = Both<then.FindingOutput, now.FindingOutput>;
export type FindingReport = Both<then.FindingReport, now.FindingReport>;
export type FlakyRequest = Both<then.FlakyRequest, now.FlakyRequest>;
export type FlakyShrinkRequest = Both<then.FlakyShrinkRequest, now.FlakyShrinkRequest>;
export type FlakyShrinkResult = Output<then.FlakyShrinkResult, now.FlakyShrinkResult>;
export type FlakyShrunk = Output<then.FlakyShrunk, now.FlakyShrunk>;
export type Format = Both<then.Format, now.Format>;
export const GUARANTEES: typeof then.GUARANTEES = now.GUARANTEES;
export type GeneratedCase = Both<then.GeneratedCase, now.GeneratedCase>;
export type Generator = Both<then.Generator, now.Generator>;
export type GeneratorSettings = Both<then.GeneratorSettings, now.GeneratorSettings>;
export type GrantedLease = Both<then.GrantedLease, now.GrantedLease>;
export type Guarantee = Both<then.Guarantee, now.Guarantee>;
export type GuaranteeCounts = Both<then.GuaranteeCounts, now.GuaranteeCounts>;
export type GuaranteeResult = Both<then.GuaranteeResult, now.GuaranteeResult>;
export type HistoryFile = Both<then.HistoryFile<string, string>, now.HistoryFile<string, string>>;
export const HostError: typeof then.HostError = now.HostError;
export type HostError = [
  Output<then.HostError, now.HostError>,
  Input<ConstructorParameters<typeof then.HostError>, ConstructorParameters<typeof now.HostError>>,
];
export type HostName = Both<then.HostName, now.HostName>;
export type HttpDefinition = Both<then.HttpDefinition, now.HttpDefinition>;
export type HttpOperation = Both<then.HttpOperation, now.HttpOperation>;
export type HttpServerDefinition = Both<
  then.HttpServerDefinition<string, string>,
  now.HttpServerDefinition<string, string>
>;
export const InconclusiveError: typeof then.InconclusiveError = now.InconclusiveError;
export type InconclusiveError = [
  Output<then.InconclusiveError, now.InconclusiveError>,
  Input<
    ConstructorParameters<typeof then.InconclusiveError>,
    ConstructorParameters<typeof now.InconclusiveError>
  >,
];
export const InputError: typeof then.InputError = now.InputError;
export type InputError = [
  Output<then.InputError, now.InputError>,
  Input<
    ConstructorParameters<typeof then.InputError>,
    ConstructorParameters<typeof now.InputError>
  >,
];
export type InputProblem = Both<then.InputProblem, now.InputProblem>;
export type Judgement = Both<then.Judgement, now.Judgement>;
export type Kept = Both<then.Kept, now.Kept>;
export type KeptCounts = Both<then.KeptCounts, now.KeptCounts>;
export type KvOperation = Both<then.KvOperation, now.KvOperation>;
export type KvResult = Both<then.KvResult, now.KvResult>;
export type KvpaxosSystem = Both<then.KvpaxosSystem, now.KvpaxosSystem>;
export type Link = Both<then.Link, now.Link>;
export type ListAppendOptions = Both<then.ListAppendOptions, now.ListAppendOptions>;
export type ListAppendWorkload = Output<
  then.ListAppendWorkload<string>,
  now.ListAppendWorkload<string>
>;
export type ListStep = Both<then.ListStep, now.ListStep>;
export type ListTransaction = Both<then.ListTransaction<string>, now.ListTransaction<string>>;
export type Member = Both<then.Member, now.Member>;
export type Membership = Both<then.Membership, now.Membership>;
export type MessageAddress = Both<then.MessageAddress, now.MessageAddress>;
export type NodeAddress = Output<then.NodeAddress, now.NodeAddress>;
export type NodeProgramOptions = Both<then.NodeProgramOptions, now.NodeProgramOptions>;
export type NodeState = Both<then.NodeState<string>, now.NodeState<string>>;
export type Noise = Both<then.Noise, now.Noise>;
export type ObjectDefinition = Both<
  then.ObjectDefinition<
    { readonly [x: string]: Readonly<Record<string, Arbitrary<unknown>>> },
    object,
    string
  >,
  now.ObjectDefinition<
    { readonly [x: string]: Readonly<Record<string, Arbitrary<unknown>>> },
    object,
    string
  >
>;
export type OperationGenerators = Both<then.OperationGenerators, now.OperationGenerators>;
export type OperationOf = Both<then.OperationOf<Operations>, now.OperationOf<Operations>>;
export type OperationOutcome = Both<then.OperationOutcome, now.OperationOutcome>;
export type Override = Both<then.Override, now.Override>;
export const PROTOCOL_VERSION: typeof then.PROTOCOL_VERSION = now.PROTOCOL_VERSION;
export type PartitionShape = Both<then.PartitionShape, now.PartitionShape>;
export type Plan = Both<then.Plan, now.Plan>;
export type PlannedOperation = Both<then.PlannedOperation, now.PlannedOperation>;
export type ProcessNode = Both<then.ProcessNode, now.ProcessNode>;
export type ProgramDefinition = Both<
  then.ProgramDefinition<{ readonly [x: string]: Readonly<Record<string, Arbitrary<unknown>>> }>,
  now.ProgramDefinition<{ readonly [x: string]: Readonly<Record<string, Arbitrary<unknown>>> }>
>;
export type Progress = Output<then.Progress, now.Progress>;
export type ProtocolRules = Both<then.ProtocolRules, now.ProtocolRules>;
export type Provenance = Both<then.Provenance, now.Provenance>;
export type RanOn = Both<then.RanOn, now.RanOn>;
export type Rate = Both<then.Rate, now.Rate>;
export const Refused: typeof then.Refused = now.Refused;
export type Refused = [
  Output<then.Refused, now.Refused>,
  Input<ConstructorParameters<typeof then.Refused>, ConstructorParameters<typeof now.Refused>>,
];
export type ReplayOutput = Both<then.ReplayOutput, now.ReplayOutput>;
export type Role = Both<then.Role, now.Role>;
export type Rules = Both<then.Rules, now.Rules>;
export type RunCheckResult = Both<then.RunCheckResult, now.RunCheckResult>;
export type RunEnvironment = Both<then.RunEnvironment, now.RunEnvironment>;
export type RunExtra = Both<then.RunExtra, now.RunExtra>;
export type RunFailure = Both<then.RunFailure, now.RunFailure>;
export type RunOptions = Both<then.RunOptions, now.RunOptions>;
export type RunOutcome = Both<then.RunOutcome, now.RunOutcome>;
export type RunRecord = Both<then.RunRecord, now.RunRecord>;
export type RunReportOptions = Both<then.RunReportOptions, now.RunReportOptions>;
export type RunningSystem = Both<then.RunningSystem, now.RunningSystem>;
export const SHRINK_RUNS_MAX: typeof then.SHRINK_RUNS_MAX = now.SHRINK_RUNS_MAX;
export const SOUND_CODE: typeof then.SOUND_CODE = now.SOUND_CODE;
export const SOUND_RULES: typeof then.SOUND_RULES = now.SOUND_RULES;
export const SOUND_SESSION_RULES: typeof then.SOUND_SESSION_RULES = now.SOUND_SESSION_RULES;
export const SOUND_STORE: typeof then.SOUND_STORE = now.SOUND_STORE;
export const STRATEGIES: typeof then.STRATEGIES = now.STRATEGIES;
export const SYSTEMS: typeof then.SYSTEMS = now.SYSTEMS;
export type Scenario = Both<then.Scenario, now.Scenario>;
export type SearchLimits = Both<then.SearchLimits, now.SearchLimits>;
export type SentFrame = Both<then.SentFrame, now.SentFrame>;
export type ServerDefinition = Both<
  then.ServerDefinition<
    { readonly [x: string]: Readonly<Record<string, Arbitrary<unknown>>> },
    string,
    string,
    string
  >,
  now.ServerDefinition<
    { readonly [x: string]: Readonly<Record<string, Arbitrary<unknown>>> },
    string,
    string,
    string
  >
>;
export type SessionMapping = Both<then.SessionMapping, now.SessionMapping>;
export type SessionOf = Both<then.SessionOf, now.SessionOf>;
export type SessionRules = Both<then.SessionRules, now.SessionRules>;
export type Settings = Both<then.Settings, now.Settings>;
export type SettledSystem = Both<
  then.SettledSystem<then.OperationOf<Operations>, string, string>,
  now.SettledSystem<now.OperationOf<Operations>, string, string>
>;
export type Shard = Both<then.Shard, now.Shard>;
export type ShrinkOutput = Both<then.ShrinkOutput, now.ShrinkOutput>;
export type ShrinkRequest = Both<then.ShrinkRequest, now.ShrinkRequest>;
export type ShrinkResult = Output<then.ShrinkResult, now.ShrinkResult>;
export type Shrunk = Output<then.Shrunk, now.Shrunk>;
export type SpecName = Both<then.SpecName, now.SpecName>;
export type SqlDialect = Both<then.SqlDialect, now.SqlDialect>;
export type SqlResult = Output<then.SqlResult<string>, now.SqlResult<string>>;
export type StartingNode = Output<then.StartingNode, now.StartingNode>;
export type StatusLine = Both<then.StatusLine, now.StatusLine>;
export type StopReason = Both<then.StopReason, now.StopReason>;
export type Strategy = Both<then.Strategy, now.Strategy>;
export type Sum = Both<then.Sum, now.Sum>;
export type SystemUnderTest = Both<then.SystemUnderTest, now.SystemUnderTest>;
export type Target = Both<then.Target, now.Target>;
export type TargetNode = Output<then.TargetNode, now.TargetNode>;
export type TestOptions = Both<then.TestOptions, now.TestOptions>;
export type Tools = Both<then.Tools, now.Tools>;
export type TraceEntry = Both<then.TraceEntry, now.TraceEntry>;
export type TransactionStep = Both<then.TransactionStep, now.TransactionStep>;
export type Variant = Both<then.Variant, now.Variant>;
export type VariationResult = Output<then.VariationResult, now.VariationResult>;
export type VariationSearch = Both<then.VariationSearch, now.VariationSearch>;
export type Verdict = Both<then.Verdict, now.Verdict>;
export const ViolationError: typeof then.ViolationError = now.ViolationError;
export type ViolationError = [
  Output<then.ViolationError, now.ViolationError>,
  Input<
    ConstructorParameters<typeof then.ViolationError>,
    ConstructorParameters<typeof now.ViolationError>
  >,
];
export type Vocabulary = Both<then.Vocabulary, now.Vocabulary>;
export const checkGuarantees: typeof then.checkGuarantees = now.checkGuarantees;
export const checkRun: typeof then.checkRun = now.checkRun;
export const checkSystem: typeof then.checkSystem = now.checkSystem;
export const defineSystem: typeof then.defineSystem = now.defineSystem;
export const deployedStore: typeof then.deployedStore = now.deployedStore;
export const describeEvidence: typeof then.describeEvidence = now.describeEvidence;
export const describeRate: typeof then.describeRate = now.describeRate;
export const describeUnapplied: typeof then.describeUnapplied = now.describeUnapplied;
export const draftArbitrary: typeof then.draftArbitrary = now.draftArbitrary;
export const drawnOf: typeof then.drawnOf = now.drawnOf;
export const failureRate: typeof then.failureRate = now.failureRate;
export const fc: typeof then.fc = now.fc;
export const findSystem: typeof then.findSystem = now.findSystem;
export const formatHistory: typeof then.formatHistory = now.formatHistory;
export const formatRun: typeof then.formatRun = now.formatRun;
export const formatScenario: typeof then.formatScenario = now.formatScenario;
export const fresh: typeof then.fresh = now.fresh;
export const generateCase: typeof then.generateCase = now.generateCase;
export const generateScenario: typeof then.generateScenario = now.generateScenario;
export const guaranteesKept: typeof then.guaranteesKept = now.guaranteesKept;
export const httpSystem: typeof then.httpSystem = now.httpSystem;
export const importClient: typeof then.importClient = now.importClient;
export const interpret: typeof then.interpret = now.interpret;
export const judge: typeof then.judge = now.judge;
export const kvpaxos: typeof then.kvpaxos = now.kvpaxos;
export const listAppend: typeof then.listAppend = now.listAppend;
export const maelstromNamed: typeof then.maelstromNamed = now.maelstromNamed;
export const maelstromSystem: typeof then.maelstromSystem = now.maelstromSystem;
export const narrateRun: typeof then.narrateRun = now.narrateRun;
export const newGenerator: typeof then.newGenerator = now.newGenerator;
export const parseBisect: typeof then.parseBisect = now.parseBisect;
export const parseCampaign: typeof then.parseCampaign = now.parseCampaign;
export const parseCorpusFolder: typeof then.parseCorpusFolder = now.parseCorpusFolder;
export const parseErrorOutput: typeof then.parseErrorOutput = now.parseErrorOutput;
export const parseHistory: typeof then.parseHistory = now.parseHistory;
export const parseReplay: typeof then.parseReplay = now.parseReplay;
export const parseRun: typeof then.parseRun = now.parseRun;
export const parseScenario: typeof then.parseScenario = now.parseScenario;
export const parseShrink: typeof then.parseShrink = now.parseShrink;
export const parseStatus: typeof then.parseStatus = now.parseStatus;
export const rateOf: typeof then.rateOf = now.rateOf;
export const renderCampaignReport: typeof then.renderCampaignReport = now.renderCampaignReport;
export const renderRunReport: typeof then.renderRunReport = now.renderRunReport;
export const resultOf: typeof then.resultOf = now.resultOf;
export const runCampaign: typeof then.runCampaign = now.runCampaign;
export const runRecord: typeof then.runRecord = now.runRecord;
export const runSqlTransaction: typeof then.runSqlTransaction = now.runSqlTransaction;
export const scenarioArbitrary: typeof then.scenarioArbitrary = now.scenarioArbitrary;
export const scenarioOf: typeof then.scenarioOf = now.scenarioOf;
export const searchVariations: typeof then.searchVariations = now.searchVariations;
export const sessionMapping: typeof then.sessionMapping = now.sessionMapping;
export const sessionsIn: typeof then.sessionsIn = now.sessionsIn;
export const shrink: typeof then.shrink = now.shrink;
export const shrinkFlaky: typeof then.shrinkFlaky = now.shrinkFlaky;
export const simulate: typeof then.simulate = now.simulate;
export const systemNamed: typeof then.systemNamed = now.systemNamed;
export const tellStory: typeof then.tellStory = now.tellStory;
export const testSystem: typeof then.testSystem = now.testSystem;
