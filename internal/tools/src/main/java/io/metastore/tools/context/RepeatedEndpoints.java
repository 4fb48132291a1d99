package io.metastore.tools.context;

import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.protocol.Call;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Values of several {@code --endpoints} flags. They may be members of one cluster. But an alias may
 * also name one cluster and its user another, so each flag's endpoints are asked for their cluster.
 */
public final class RepeatedEndpoints {
  private final List<String> flags;

  /** Members by the value of the flag whose endpoint has listed them. */
  private final Map<String, MemberListResponse> answers = new LinkedHashMap<>();

  /**
   * Asks the endpoints of each flag until one answers.
   *
   * @param members returns the members that an endpoint knows; empty if it does not answer
   */
  RepeatedEndpoints(List<String> flags, Function<String, Optional<MemberListResponse>> members) {
    this.flags = flags;
    for (String flag : flags) {
      endpoints(flag)
          .map(members)
          .flatMap(Optional::stream)
          .findFirst()
          .ifPresent(answer -> answers.put(flag, answer));
    }
  }

  /** Asks the endpoints over the network. */
  static RepeatedEndpoints ask(
      List<String> flags, ClusterAccess access, ConnectOptions.@Nullable User user) {
    return new RepeatedEndpoints(flags, endpoint -> members(endpoint, access, user));
  }

  private static Optional<MemberListResponse> members(
      String endpoint, ClusterAccess access, ConnectOptions.@Nullable User user) {
    Map<String, String> settings = new HashMap<>(access.settings());
    settings.put("endpoints", endpoint);
    try {
      ConnectOptions anonymous = new ClusterAccess(settings).anonymousConnection();
      ConnectOptions options =
          user == null ? anonymous : anonymous.asUser(user.name(), user.password());
      try (RemoteMember member = RemoteMember.open(options.endpoints().getFirst(), options)) {
        member.logIn();
        return Optional.of(
            member.call(
                Call.MEMBERS, MemberListRequest.getDefaultInstance(), options.requestTimeout()));
      }
    } catch (StatusRuntimeException | IOException | CommandFailure e) {
      // The command reports the cause itself if it needs this endpoint.
      return Optional.empty();
    }
  }

  /** Refuses flags whose endpoints have answered for different clusters. */
  void requireOneCluster() {
    if (answers.values().stream()
        .anyMatch(one -> answers.values().stream().anyMatch(other -> contradict(one, other)))) {
      throw CommandFailure.usage(
          "--endpoints is given more than once, for different clusters: "
              + String.join(" and ", answers.keySet())
              + ". Name only one cluster");
    }
  }

  /**
   * Returns true if two answers are from different clusters. Ids derive from the peer URLs, so all
   * servers with the default URL have the same ids.
   */
  public static boolean contradict(MemberListResponse one, MemberListResponse other) {
    return one.getHeader().getClusterId() != other.getHeader().getClusterId()
        || (one.getHeader().getMemberId() == other.getHeader().getMemberId()
            && !ownUrls(one).equals(ownUrls(other)));
  }

  private static List<String> ownUrls(MemberListResponse answer) {
    return answer.getMembersList().stream()
        .filter(member -> member.getID() == answer.getHeader().getMemberId())
        .flatMap(member -> member.getClientURLsList().stream())
        .toList();
  }

  /**
   * Returns true if an earlier flag names only a member with the id of the last flag's member. That
   * is either the same server, which adds nothing, or a server of another cluster.
   */
  boolean repeatsLastMember(String flag) {
    MemberListResponse answer = answers.get(flag);
    MemberListResponse last = answers.get(flags.getLast());
    return !flag.equals(flags.getLast())
        && endpoints(flag).count() == 1
        && answer != null
        && last != null
        && answer.getHeader().getMemberId() == last.getHeader().getMemberId();
  }

  /** Returns the last flag, and the earlier flags that are known to belong to its cluster. */
  List<String> ofLastCluster() {
    requireOneCluster();
    String last = flags.getLast();
    return isInAnsweringCluster(last)
        ? flags.stream()
            .filter(flag -> isInAnsweringCluster(flag) && !repeatsLastMember(flag))
            .toList()
        : List.of(last);
  }

  private boolean isInAnsweringCluster(String flag) {
    // A URL that the answering member advertises too, such as localhost, proves nothing.
    return answers.containsKey(flag)
        || answers.values().stream()
            .anyMatch(
                answer ->
                    endpoints(flag)
                        .map(RepeatedEndpoints::address)
                        .allMatch(address -> isOfAnotherMember(address, answer)));
  }

  private static boolean isOfAnotherMember(String address, MemberListResponse answer) {
    Set<Long> owners =
        answer.getMembersList().stream()
            .filter(
                member ->
                    member.getClientURLsList().stream()
                        .anyMatch(url -> address(url).equals(address)))
            .map(member -> member.getID())
            .collect(Collectors.toSet());
    return !owners.isEmpty() && !owners.contains(answer.getHeader().getMemberId());
  }

  private static Stream<String> endpoints(String flag) {
    return Stream.of(flag.split(",", -1)).map(String::strip);
  }

  private static String address(String url) {
    return url.replaceAll("^https?://|/$", "");
  }
}
