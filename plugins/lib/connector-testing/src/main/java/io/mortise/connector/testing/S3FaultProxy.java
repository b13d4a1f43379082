// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy on loopback that adds latency, errors and lost answers, and records the requests.
 */
public final class S3FaultProxy implements AutoCloseable {
    private static final String EXPECT = "Expect: 100-continue\r\n";
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

    private final ServerSocket server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger bodiesToChange = new AtomicInteger();
    private volatile int target;
    private volatile @Nullable String changedFor;
    private volatile int delayMillis;
    private volatile String cannedFor = "";
    private volatile int faultInterval = Integer.MAX_VALUE;
    private volatile @Nullable String canned;

    public S3FaultProxy(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    public String endpoint() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Returns the head of each request so far. */
    public Queue<String> requests() {
        return requests;
    }

    /** Sets the delay, in steps of 100 ms, also for the requests that are waiting. */
    public void delay(int millis) {
        delayMillis = millis;
    }

    /** Gives every n-th request a 503, no answer or half an answer, in turn. */
    public void failEvery(int interval) {
        faultInterval = interval;
    }

    /** Answers all requests by itself, until {@link #forward}. */
    public void answer(int status, String body) {
        canned = response(status, body);
        cannedFor = "";
    }

    /** Like {@link #answer}, only for the requests whose head contains a text. */
    public void answerIf(String text, int status, String body) {
        answer(status, body);
        cannedFor = text;
    }

    /** Flips a bit in each of the next request bodies. */
    public void changeBodies(int count) {
        bodiesToChange.set(count);
    }

    /**
     * Flips a bit in each answer to a request whose head contains a text, until {@link #forward}.
     */
    public void changeAnswersIf(String text) {
        changedFor = text;
    }

    /** Sends the later requests to another server on loopback. */
    public void redirect(int port) {
        target = port;
    }

    public void forward() {
        changedFor = null;
        canned = null;
    }

    private static String response(int status, String body) {
        return "HTTP/1.1 "
                + status
                + " \r\nConnection: close\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException _) {
            // The proxy was closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            var in = new BufferedInputStream(client.getInputStream());
            String head = readHead(in);
            if (head.contains(EXPECT)) { // The SDK would wait for 3 s before it sends a large body.
                client.getOutputStream()
                        .write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
                head = head.replace(EXPECT, "");
            }
            Matcher length = LENGTH.matcher(head);
            byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
            requests.add(head);
            if (body.length > 0 && bodiesToChange.getAndDecrement() > 0) {
                body[body.length / 2] ^= 1;
            }
            for (int waited = 0; waited < delayMillis; waited += 100) {
                Thread.sleep(100);
            }
            int number = count.incrementAndGet();
            int fault = number % faultInterval == 0 ? number / faultInterval % 3 : -1;
            String own =
                    fault == 2
                            ? response(503, "<Error><Code>SlowDown</Code></Error>")
                            : head.contains(cannedFor) ? canned : null;
            if (own != null) {
                client.getOutputStream().write(own.getBytes(ISO_8859_1));
                return;
            }
            try (var upstream = new Socket(InetAddress.getLoopbackAddress(), target)) {
                upstream.getOutputStream()
                        .write(
                                head.replaceAll("(?im)^connection:.*\r\n", "")
                                        .replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n")
                                        .getBytes(ISO_8859_1));
                upstream.getOutputStream().write(body);
                String changed = changedFor;
                if (changed != null && head.contains(changed)) {
                    byte[] answer = upstream.getInputStream().readAllBytes();
                    answer[answer.length - 1] ^= 1;
                    client.getOutputStream().write(answer);
                } else if (fault < 0) {
                    byte[] piece = new byte[128 << 10];
                    for (int read; (read = upstream.getInputStream().read(piece)) > 0; ) {
                        client.getOutputStream().write(piece, 0, read);
                    }
                } else {
                    byte[] answer = upstream.getInputStream().readAllBytes();
                    client.getOutputStream().write(answer, 0, fault * answer.length / 2);
                }
            }
        } catch (IOException | InterruptedException _) {
            // The client sees a closed connection.
        }
    }

    private static String readHead(InputStream in) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the request is incomplete");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
