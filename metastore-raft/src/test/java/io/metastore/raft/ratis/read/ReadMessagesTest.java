package io.metastore.raft.ratis.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.log.ReadIndex;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Messages of a read, whose last byte requests or grants a read lease in release 0.2.0. */
final class ReadMessagesTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String MEMBER_AND_TERM = "00000000000000020000000000000005";
  private static final String INDEX = "0000000000000007";

  @Test
  void aRequestAsksForNoReadLease() {
    assertEquals(MEMBER_AND_TERM + "00", HEX.formatHex(new Confirmation(2, 5).encoded()));
  }

  @Test
  void anAnswerGrantsNoReadLease() {
    assertEquals(INDEX + "00", HEX.formatHex(new ReadIndex(7).encoded()));
  }

  @Test
  void aRequestForAReadLeaseIsAnOrdinaryRequest() {
    assertEquals(new Confirmation(2, 5), Confirmation.parse(HEX.parseHex(MEMBER_AND_TERM + "01")));
  }
}
