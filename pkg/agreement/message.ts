/** The messages of all agreement algorithms. */
import type { BinaryMessage } from './binary/engine.ts';
import type { DelphiMessage } from './delphi/engine.ts';
import type { GradecastMessage } from './gradecast/engine.ts';
import type { ValueMessage } from './value-message.ts';
import type { WitnessMessage } from './witness/message.ts';

export type AgreementMessage =
  ValueMessage | WitnessMessage | GradecastMessage | BinaryMessage | DelphiMessage;
