package io.metastore.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A capital letter is a voter, and a small letter a member without a vote. */
final class NextConfigurationTest {
  @ParameterizedTest
  @CsvSource({
    "ABC, ABCD, '', '', ''",
    "ABC, ABCD, d, '', ABCd",
    "ABC, ABCDEf, def, def, ABCdef ABCDef ABCDEf",
    "ABc, Ac, c, c, Ac",
    "ABCd, ABD, '', d, ABd ABD",
    "ABCde, Af, f, '', ACde Ade Af",
    "Ab, A, b, b, A",
    "A, B, b, '', Ab",
    "A, B, b, b, Ab AB B",
  })
  void membersEnterWithoutAVoteAndVotersChangeOneAtATime(
      String from, String table, String running, String caughtUp, String expected) {
    List<String> steps = new ArrayList<>();
    Optional<List<Member>> next = Optional.of(members(from));
    while (next.isPresent() && steps.size() <= expected.length()) {
      next =
          NextConfiguration.of(
              new ClusterLog.Configuration(next.get(), false, true),
              members(table),
              ids(running),
              voter -> ids(caughtUp).contains(voter.getID()));
      next.ifPresent(
          step ->
              steps.add(
                  step.stream().map(NextConfigurationTest::letter).collect(Collectors.joining())));
    }
    assertEquals(expected, String.join(" ", steps));
  }

  private static List<Member> members(String letters) {
    return letters
        .chars()
        .mapToObj(
            letter ->
                Member.newBuilder()
                    .setID(Character.toLowerCase(letter))
                    .setIsLearner(Character.isLowerCase(letter))
                    .build())
        .toList();
  }

  private static Set<Long> ids(String letters) {
    return members(letters).stream().map(Member::getID).collect(Collectors.toSet());
  }

  private static String letter(Member member) {
    int letter = (int) member.getID();
    return Character.toString(member.getIsLearner() ? letter : Character.toUpperCase(letter));
  }
}
