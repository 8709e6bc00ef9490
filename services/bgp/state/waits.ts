/**
 * The keys of all waits. They are on the log, so a wait outlasts an upgrade only under the same
 * key. Each word has one meaning, and so stands here once.
 */

/** A router's name follows the word, and sometimes its object or the edit. */
type OfRouter =
  | ('down' | 'connecting' | 'sessionless' | 'failing' | 'away' | 'asked')
  | ('reported' | 'closed' | 'changing' | 'unclosed' | 'uncovered' | 'returning' | 'joined')
  | ('lost' | 'failed' | 'partner' | 'back' | 'retried');

/** The name of a zone, an object or an edit follows the word. */
type OfObject =
  | ('zone' | 'excused' | 'arriving' | 'routers' | 'restoring' | 'altered')
  | ('move' | 'yielding' | 'retaken');

type OfConfig =
  | ('Ready' | 'partner' | 'alone' | 'denied' | 'had-timers' | 'routes')
  | ('inquiring' | 'answers' | 'ceased' | 'unanswered');

type OfRouting =
  | ('first-advertised' | 'unloaded' | 'all-unloaded' | 'PodAddressesKept')
  | ('CUDNCreated' | 'RouteAdvertisementsCreated' | 'RouteAdvertisementsAccepted');

export type Wait = `${OfRouter | OfObject}/${string}` | OfConfig | OfRouting;
