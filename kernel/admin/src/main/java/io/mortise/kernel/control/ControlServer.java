// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.control;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.plugin.StreamingJson;
import io.mortise.kernel.runtime.OwnerOnlySocket;
import io.mortise.spi.Reason;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Serves {@link Administration} as HTTP/1.1 on {@code data/control.sock}, one request per
 * connection, each on a virtual thread.
 */
public final class ControlServer implements AutoCloseable {
    /** The socket's file name in the data directory. */
    public static final String FILE = "control.sock";

    private static final Logger LOG = LoggerFactory.getLogger(ControlServer.class);

    /** Enough for a 16 MB message in Base64 and the rest of the request. */
    private static final int MAX_BODY_BYTES = 24 << 20;

    private static final int MAX_AT_ONCE = 32;

    private final OwnerOnlySocket socket;

    private final Scheduler scheduler;
    private final Semaphore slots = new Semaphore(MAX_AT_ONCE);
    private volatile Responder responder;
    private volatile boolean closed;

    /** Reads the body of a request and returns the response. */
    private interface Responder {
        Response respond(HttpHead head, InputStream in) throws IOException;
    }

    private ControlServer(OwnerOnlySocket socket, Responder responder, Scheduler scheduler) {
        this.socket = socket;
        this.responder = responder;
        this.scheduler = scheduler;
    }

    /**
     * Opens the socket.
     *
     * @param passive answers the requests until {@link #route} is called
     */
    public static ControlServer open(
            Path data,
            Function<Request, Response> passive,
            PluginRequests plugins,
            Scheduler scheduler)
            throws IOException {
        return listen(data, (head, in) -> respondPassively(passive, plugins, head, in), scheduler);
    }

    /** Opens the socket and routes its requests to the admin API; see {@link #route}. */
    public static ControlServer open(
            Path data, AdminRouter administration, PluginRequests plugins, Scheduler scheduler)
            throws IOException {
        return listen(data, (head, in) -> respond(administration, plugins, head, in), scheduler);
    }

    private static ControlServer listen(Path data, Responder responder, Scheduler scheduler)
            throws IOException {
        var server =
                new ControlServer(OwnerOnlySocket.open(data.resolve(FILE)), responder, scheduler);
        scheduler.execute(server::accept);
        return server;
    }

    /**
     * Routes requests to the admin API until the returned registration is closed.
     *
     * @param plugins receives uploaded bundles as streams, because the router accepts only complete
     *     bodies
     */
    public Registration route(AdminRouter administration, PluginRequests plugins) {
        Responder before = responder;
        responder = (head, in) -> respond(administration, plugins, head, in);
        return () -> responder = before;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        socket.close();
    }

    private void accept() {
        while (!closed) {
            try {
                SocketChannel connection = socket.accept();
                slots.acquireUninterruptibly();
                scheduler.execute(() -> serve(connection));
            } catch (ClosedChannelException ended) {
                return;
            } catch (IOException | IllegalStateException failed) {
                if (!closed) {
                    LOG.error(
                            "The control socket failed; the command line cannot reach this broker"
                                    + " until it is restarted",
                            failed);
                }
                return;
            }
        }
    }

    private void serve(SocketChannel connection) {
        try (connection;
                InputStream in = new BufferedInputStream(Channels.newInputStream(connection));
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(connection))) {
            write(out, answer(in));
        } catch (IOException gone) {
            LOG.debug("A connection to the control socket failed", gone);
        } finally {
            slots.release();
        }
    }

    private Response answer(InputStream in) throws IOException {
        HttpHead head;
        try {
            head = HttpHead.read(in);
        } catch (IOException malformed) {
            return error(400, Reason.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
        }
        if (head == null) {
            throw new EOFException("no request");
        }
        return responder.respond(head, in);
    }

    private static Response respondPassively(
            Function<Request, Response> passive,
            PluginRequests plugins,
            HttpHead head,
            InputStream in)
            throws IOException {
        if (head.contentLength() > MAX_BODY_BYTES && plugins.streams(head.method(), head.path())) {
            try (InputStream body = new BodyStream(in, head.contentLength())) {
                Response response = plugins.forward(head.path(), head.query(), body, passive);
                body.transferTo(OutputStream.nullOutputStream()); // A refusal leaves it unread.
                return response;
            }
        }
        if (head.contentLength() > MAX_BODY_BYTES) {
            in.skipNBytes(head.contentLength()); // the client reads only after it has sent the body
            return tooLarge();
        }
        return passive.apply(read(head, in));
    }

    private static Request read(HttpHead head, InputStream in) throws IOException {
        byte[] body = in.readNBytes((int) head.contentLength());
        return new Request(head.method(), head.path(), head.query(), head.contentType(), body);
    }

    private static Response tooLarge() {
        return error(
                413,
                Reason.TOO_LARGE,
                "the request body exceeds the maximum of " + MAX_BODY_BYTES + " bytes");
    }

    private static Response respond(
            AdminRouter administration, PluginRequests plugins, HttpHead head, InputStream in)
            throws IOException {
        if (plugins.streams(head.method(), head.path())) {
            try (InputStream body = new BodyStream(in, head.contentLength())) {
                Response answer =
                        plugins.upload(
                                administration.rights(Caller.OWNER),
                                head.path(),
                                head.query(),
                                body);
                var request =
                        new Request(head.method(), head.path(), head.query(), null, new byte[0]);
                return administration.recorded(Caller.OWNER, request, answer);
            }
        }
        if (head.contentLength() > MAX_BODY_BYTES) {
            return tooLarge();
        }
        return administration.handle(Caller.OWNER, read(head, in)).toCompletableFuture().join();
    }

    private static Response error(int status, Reason reason, String message) {
        return new Response(
                status, StreamingJson.bytes(Map.of("reason", reason.name(), "message", message)));
    }

    private static void write(OutputStream out, Response response) throws IOException {
        String head =
                "HTTP/1.1 "
                        + response.status()
                        + " -\r\nContent-Type: application/json\r\nContent-Length: "
                        + response.body().length
                        + "\r\nConnection: close\r\n\r\n";
        out.write(head.getBytes(StandardCharsets.US_ASCII));
        out.write(response.body());
        out.flush();
    }
}
