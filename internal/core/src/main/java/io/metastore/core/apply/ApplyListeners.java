package io.metastore.core.apply;

import io.metastore.core.auth.TokenChange;
import io.metastore.core.mvcc.LeaseChange;
import java.util.List;
import java.util.function.Consumer;

/**
 * Listeners of a state machine. All of them run on the apply thread, and must neither block nor
 * throw.
 *
 * @param publications receive every publication, in this order
 * @param leases receives changes of leases in their order, when readers see them, and before their
 *     commands are answered
 * @param tokens receives changes of tokens before their entries are published, so that a reader
 *     that sees the index of a token's entry as applied also finds the token
 * @param members called when readers see a change of the members
 */
public record ApplyListeners(
    List<PublicationListener> publications,
    Consumer<List<LeaseChange>> leases,
    Consumer<List<TokenChange>> tokens,
    Runnable members) {
  /** Listeners that do nothing. */
  public static final ApplyListeners NONE =
      new ApplyListeners(List.of(), changes -> {}, changes -> {}, () -> {});

  public ApplyListeners {
    publications = List.copyOf(publications);
  }
}
