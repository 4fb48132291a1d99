package io.metastore.raft.explorer;

import io.metastore.core.message.PeerRequest;
import io.metastore.raft.transport.RequestKind;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;

/** One frame of the protocol between members. Immutable. */
final class Packet {
  static final int GREETING_BYTES = Integer.BYTES + 2 * Long.BYTES;
  private static final byte ANSWER = -1;

  private final byte kind;
  private final long call;
  private final byte[] body;

  private Packet(byte kind, long call, byte[] body) {
    this.kind = kind;
    this.call = call;
    this.body = body;
  }

  static Packet read(DataInputStream in) throws IOException {
    byte[] body = new byte[in.readInt()];
    Packet packet = new Packet(in.readByte(), in.readLong(), body);
    in.readFully(body);
    return packet;
  }

  void write(Socket socket) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + 1 + Long.BYTES + body.length);
    socket
        .getOutputStream()
        .write(frame.putInt(body.length).put(kind).putLong(call).put(body).array());
  }

  /** Returns the kind of a request. */
  @SuppressWarnings("EnumOrdinal") // The kinds are declared in the order of their codes.
  RequestKind kind() {
    return RequestKind.values()[kind];
  }

  /** Returns true for an answer that is no failure. */
  boolean isAnswer() {
    return kind == ANSWER;
  }

  /** Returns true for a question that introduces nobody, because it only asks for addresses. */
  boolean asksForAddresses() throws IOException {
    return kind() == RequestKind.QUESTION && PeerRequest.parseFrom(body).hasAddresses();
  }

  boolean asksForPiece() throws IOException {
    return kind() == RequestKind.QUESTION && PeerRequest.parseFrom(body).hasSnapshotPiece();
  }

  /** Returns the address that an instance names in a survey or an enrolment; else an empty text. */
  String instanceAddress() throws IOException {
    if (kind() != RequestKind.QUESTION) {
      return "";
    }
    PeerRequest question = PeerRequest.parseFrom(body);
    return question.getEnrol().getInstance()
        ? URI.create(question.getEnrol().getPeerUrls(0)).getAuthority()
        : question.getInstance().getAddress();
  }

  long call() {
    return call;
  }

  byte[] body() {
    return body;
  }
}
