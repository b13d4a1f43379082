// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.control;

import io.mortise.kernel.admin.AdminJson;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.runtime.OwnerOnlySocket;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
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
import java.util.concurrent.Semaphore;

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
    private final PluginRequests plugins;
    private volatile AdminRouter router;
    private volatile boolean closed;

    private ControlServer(
            OwnerOnlySocket socket,
            AdminRouter router,
            PluginRequests plugins,
            Scheduler scheduler) {
        this.socket = socket;
        this.router = router;
        this.plugins = plugins;
        this.scheduler = scheduler;
    }

    /**
     * Opens the socket.
     *
     * @param plugins receives uploaded bundles as streams, because the router accepts only complete
     *     bodies
     */
    public static ControlServer open(
            Path data, AdminRouter router, PluginRequests plugins, Scheduler scheduler)
            throws IOException {
        var server =
                new ControlServer(
                        OwnerOnlySocket.open(data.resolve(FILE)), router, plugins, scheduler);
        scheduler.execute(server::accept);
        return server;
    }

    /** Passes the requests to another router until the returned registration is closed. */
    public Registration route(AdminRouter active) {
        AdminRouter before = router;
        router = active;
        return () -> router = before;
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
        return respond(router, head, in);
    }

    private Response respond(AdminRouter administration, HttpHead head, InputStream in)
            throws IOException {
        boolean tooLarge = head.contentLength() > MAX_BODY_BYTES;
        if (plugins.streams(head.method(), head.path())
                && (tooLarge || administration.isActive())) {
            try (InputStream body = new BodyStream(in, head.contentLength())) {
                return administration.isActive()
                        ? upload(administration, head, body)
                        : forward(administration, head, body);
            }
        }
        if (tooLarge) {
            in.skipNBytes(head.contentLength()); // the client reads only after it has sent the body
            return error(
                    413,
                    Reason.TOO_LARGE,
                    "the request body exceeds the maximum of " + MAX_BODY_BYTES + " bytes");
        }
        byte[] body = in.readNBytes((int) head.contentLength());
        return administration.handleCommand(
                new Request(head.method(), head.path(), head.query(), head.contentType(), body));
    }

    private Response upload(AdminRouter administration, HttpHead head, InputStream body)
            throws IOException {
        Response response =
                plugins.upload(
                        administration.rights(Caller.OWNER), head.path(), head.query(), body);
        var request = new Request(head.method(), head.path(), head.query(), null, new byte[0]);
        return administration.recorded(Caller.OWNER, request, response);
    }

    private Response forward(AdminRouter administration, HttpHead head, InputStream body)
            throws IOException {
        Response response =
                plugins.forward(head.path(), head.query(), body, administration::handleCommand);
        body.transferTo(OutputStream.nullOutputStream()); // A refusal leaves it unread.
        return response;
    }

    private static Response error(int status, Reason reason, String message) {
        return AdminJson.refused(status, new Refusal(reason, message));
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
