package io.metastore.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.destination.BackupTarget;
import io.metastore.support.TestThread;
import io.metastore.support.bucket.S3Server;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The target against answers that a real server does not give on request. The test is the server.
 */
@Tag("long")
class BucketTargetTest {
  private static final String HALF = "200 OK\nETag: a\nContent-Length: 6\n\nabc";

  private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private final String endpoint = "http://127.0.0.1:" + server.getLocalPort();
  private final BackupTarget target = open("endpoint=" + endpoint, Map.of());

  BucketTargetTest() throws IOException {
    S3Server.useKey();
    server.setSoTimeout(60_000);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void thePartsHoldTheDocumentedSize() {
    assertEquals(
        250L << 30,
        IntStream.range(0, BucketUpload.PARTS_MAX).mapToLong(BucketUpload::partBytes).sum());
    assertEquals(64 << 20, BucketUpload.partBytes(BucketUpload.PARTS_MAX - 1));
  }

  @Test
  void aThrottledPutIsRepeatedInTheFormThatAllVendorsKnow() throws Exception {
    FutureTask<String> put =
        start(
            () -> {
              try (BackupTarget.Upload upload = target.write("file")) {
                upload.write('a');
                upload.complete();
              }
              return "";
            });
    answer("503 Slow Down\n\n<Error><Code>SlowDown</Code></Error>");
    String request = answer("200 OK\nContent-Length: 0\n\n");
    put.get();
    assertTrue(
        request.contains("Content-MD5: DMF1ucDxtqgxw5niaXcmYQ==") && request.endsWith("\r\n\r\na"),
        request);
    assertFalse(request.matches("(?si).*(expect:|checksum|chunked).*"), request);
  }

  @Test
  void aCreationThatMeetsAnotherOneLearnsWhoHasWon() throws Exception {
    FutureTask<String> created = start(() -> String.valueOf(target.create("file", new byte[1])));
    answer("409 Conflict\n\n<Error><Code>ConditionalRequestConflict</Code></Error>");
    answer("412 Precondition Failed\n\n<Error><Code>PreconditionFailed</Code></Error>");
    assertEquals("false", created.get());
  }

  @Test
  void throttlingIsOutlastedWhenTheSdkHasGivenUp() throws Exception {
    FutureTask<String> read = start(this::read);
    for (int i = 0; i < 6; i++) {
      answer("503 Slow Down\n\n<Error><Code>SlowDown</Code></Error>");
    }
    answer("200 OK\nContent-Length: 1\n\na");
    assertEquals("a", read.get());
  }

  @ParameterizedTest
  @CsvSource({
    "'', 8388608, PUT, ''",
    "&sse=AES256, 1, PUT, x-amz-server-side-encryption: AES256",
    "&sse=aws:kms, 8388609, POST, x-amz-server-side-encryption: aws:kms",
    "&sse-kms-key-id=alias/a, 1, PUT, x-amz-server-side-encryption: aws:kms;x-amz-server-side-encryption-aws-kms-key-id: alias/a",
    "&sse=aws:kms&sse-kms-key-id=k, 8388609, POST, x-amz-server-side-encryption: aws:kms;x-amz-server-side-encryption-aws-kms-key-id: k"
  })
  void anUploadBeginsWithItsEncryptionAndHasPartsOnlyBeyondOne(
      String options, int size, String method, String headers) throws Exception {
    BackupTarget encrypting = open("endpoint=" + endpoint + options, Map.of());
    FutureTask<String> put = start(() -> write(encrypting, size));
    String request = answer("403 No\n\n<Error><Code>AccessDenied</Code></Error>");
    assertFails("AccessDenied", put);
    assertEquals(
        method + " " + headers,
        request.split(" ", 2)[0]
            + " "
            + request
                .lines()
                .filter(line -> line.startsWith("x-amz-server-side"))
                .sorted(Comparator.comparingInt(String::length))
                .collect(Collectors.joining(";")));
  }

  @Test
  void theReasonForALargePutIsAskedForIfTheServerHangsUp() throws Exception {
    FutureTask<String> put = start(() -> write(target, 8 << 20));
    while (true) {
      try (Socket socket = server.accept()) {
        if (head(socket).startsWith("POST")) {
          send(socket, "403 No\n\n<Error><Code>AccessDenied</Code></Error>");
          break;
        }
      }
    }
    assertFails("AccessDenied", put);
  }

  @Test
  void aColdFileIsToldFromOtherRefusals() throws Exception {
    FutureTask<String> read = start(this::read);
    answer("403 No\n\n<Error><Code>InvalidObjectState</Code></Error>");
    assertFails("ColdFileException: s3://bucket/p/file is in cold storage", read);
  }

  /** The server of the test is the proxy. The name of the bucket's host is not looked up. */
  @Test
  void anHttpRequestGoesToTheProxyWithItsPassword() throws Exception {
    BackupTarget behind =
        open(
            "endpoint=http://s3.invalid",
            Map.of("HTTP_PROXY", endpoint.replace("//", "//u:p%40@")));
    FutureTask<String> put = start(() -> write(behind, 1));
    String request = answer("200 OK\nContent-Length: 0\n\n");
    put.get();
    assertTrue(
        request.startsWith("PUT http://s3.invalid/bucket/p/file ")
            && request.contains("Proxy-Authorization: Basic dTpwQA=="),
        request);
  }

  private static BackupTarget open(String options, Map<String, String> environment) {
    return new BucketTarget(
        BucketAddress.parse(URI.create("s3://bucket/p?" + options)), environment);
  }

  private static String write(BackupTarget target, int size) throws IOException {
    try (BackupTarget.Upload upload = target.write("file")) {
      upload.write(new byte[size]);
      upload.complete();
    }
    return "";
  }

  @Test
  void aTruncatedDownloadGoesOn() throws Exception {
    FutureTask<String> read = start(this::read);
    answer(HALF);
    assertTrue(
        answer("206 Part\nETag: a\nContent-Range: bytes 3-5/6\n\ndef").contains("Range: bytes=3-"));
    assertEquals("abcdef", read.get());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "200 OK\nETag: a\n\nabcdef",
        "206 Part\nETag: b\nContent-Range: bytes 3-5/6\n\nxyz",
        "206 Part\nETag: a\nContent-Range: bytes 3-5/6\n\n"
      })
  void aTruncatedDownloadFailsWithoutItsRest(String second) throws Exception {
    FutureTask<String> read = start(this::read);
    answer(HALF);
    answer(second);
    assertFails("cannot read s3://bucket/p/file: ", read);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "<html><p>Welcome</p></html>", "<R><IsTruncated>true</IsTruncated></R>"})
  void anotherAnswerIsNoEmptyListing(String body) throws Exception {
    FutureTask<String> list = start(() -> target.list("").toString());
    answer("200 OK\n\n" + body);
    assertFails("not a listing", list);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "HTTP/1.1 " + HALF})
  void anInterruptEndsTheWaitForASilentServer(String beforeSilence) throws Exception {
    FutureTask<String> read = new FutureTask<>(this::read);
    Thread reader = TestThread.start(read);
    try (Socket socket = server.accept()) {
      receive(socket);
      socket.getOutputStream().write(beforeSilence.getBytes(StandardCharsets.UTF_8));
      Await.until(
          "the reader waits",
          () ->
              beforeSilence.isEmpty()
                  || Arrays.toString(reader.getStackTrace()).contains("onSocket"));
      reader.interrupt();
      assertFails("InterruptedIOException", read);
    }
  }

  private String read() throws IOException {
    try (InputStream in = target.read("file")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static FutureTask<String> start(Callable<String> call) {
    FutureTask<String> task = new FutureTask<>(call);
    TestThread.start(task);
    return task;
  }

  /** The deadline is below the client's own timeout. */
  private static void assertFails(String reason, FutureTask<String> task) {
    String message =
        assertThrows(ExecutionException.class, () -> task.get(25, TimeUnit.SECONDS)).toString();
    assertTrue(message.contains(reason), message);
  }

  /** Answers the next request, and returns it. */
  private String answer(String response) throws IOException {
    try (Socket socket = server.accept()) {
      String request = receive(socket);
      send(socket, response);
      return request;
    }
  }

  private static void send(Socket socket, String response) throws IOException {
    socket.getOutputStream().write(("HTTP/1.0 " + response).getBytes(StandardCharsets.UTF_8));
  }

  private static String receive(Socket socket) throws IOException {
    String head = head(socket);
    Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
    int bytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
    return head + new String(socket.getInputStream().readNBytes(bytes), StandardCharsets.UTF_8);
  }

  private static String head(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      head.appendCodePoint(socket.getInputStream().read());
    }
    return head.toString();
  }
}
