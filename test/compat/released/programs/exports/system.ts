/** What the reference of `clew/system` has listed. This only has to type-check. */

export {
  InvariantViolation, Refused, Violation, cachesAgree, claimNames, clientProgram, createSqlTables, dataTypeOf,
  defineSystem, eachJobRuns, eachMessageArrives, fileStaysWhole, forgetsForGood, fromHar, fromOpenApi, httpRequest,
  invariant, mongodb, mysql, mysqlDialect, newId, oneHolder, oneOf, postgres, postgresDialect, redis, refusal, resultOf,
  sqlClient, stateProbes,
} from 'clew/system';

export type {
  ActivitiesIdiom, AdapterContext, Adapters, Administration, Adversary, BadDisk, Claim, ClientOperation, ClientProgram,
  ClusterState, ComposeProject, CopiesIdiom, CreateProtocol, DamagedFiles, DataTypeClient, DataTypes, Dialect, Disk,
  DiskImage, DiskLog, Env, Exit, Family, FaultBudget, FaultCommands, FaultRequest, FaultedNode, FeedChange, FeedClient,
  FeedMessage, FeedOptions, FeedPosition, FeedUpdate, FeedWatch, Figure, HarOptions, Holding, Holdings, HoldingsIdiom,
  Http, HttpRequestOptions, HttpResponse, Idiom, Invariant, InvariantWatch, Json, LibraryOptions, LockOptions, LogView,
  MembershipRequests, MessageSummary, MicroOperation, ModelFreeDefinition, Mutant, NeededServer, NodeCommands, NodeId,
  NodeView, NotPlanted, ObservedNode, OpenApiOptions, Operator, OrderOptions, Program, Promises, Protocol, RedisOptions,
  Refusal, Request, RequestId, RequestOptions, Response, Role, RowOperation, Seen, ServerClient, ServerDefinition,
  ServerNode, ServerStatus, ServerSystem, ServiceDefinition, ServiceOperation, Settings, SqlClient, SqlClientOptions,
  SqlConnection, SqlDialect, SqlVariant, SyncTicket, System, SystemFace, Traitor, Transfer, Upgrade, ViolationReport,
  ViolationSubject,
} from 'clew/system';
