// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.source;

import com.sun.net.httpserver.HttpServer;

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs an HTTP server that responds to each request once its records are committed. */
final class HttpSourceTask implements SourceTask {
    /** The maximum total size of the bodies of pending requests. */
    static final int MAX_WAITING_BYTES = 16 << 20;

    private static final int MAX_AT_ONCE = 5_000;
    private static final long WAIT_MILLIS = 100;

    /** The time allowed on stop for responding to committed requests, to avoid client retries. */
    private static final int STOP_SECONDS = 1;

    private final TaskContext context;
    private final Semaphore room = new Semaphore(MAX_WAITING_BYTES);
    private final LinkedBlockingQueue<PendingRequest.Part> waiting =
            new LinkedBlockingQueue<>(2 * MAX_AT_ONCE);

    /** The records that poll has returned and that are not committed yet. */
    private final Deque<PendingRequest.Part> handedOver = new ArrayDeque<>();

    private @Nullable HttpServer server;

    HttpSourceTask(TaskContext context) {
        this.context = context;
    }

    @Override
    public void start(Map<String, String> positions) throws RetriableException {
        if (server != null) {
            return;
        }
        var address = HttpSource.address(context.settings());
        var requests = new RequestHandler(context, room, waiting);
        try {
            HttpServer open = HttpServer.create(address, 0);
            open.setExecutor(context.plugin().scheduler()::execute);
            open.createContext(context.settings().text("path"), requests::handle);
            open.start();
            server = open;
        } catch (IOException taken) {
            throw new RetriableException(
                    "cannot listen on " + address + ": " + taken.getMessage(), taken);
        }
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
        PendingRequest.Part first = waiting.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        if (first == null) {
            return List.of();
        }
        List<PendingRequest.Part> parts = new ArrayList<>(List.of(first));
        waiting.drainTo(parts, MAX_AT_ONCE - 1);
        handedOver.addAll(parts);
        return parts.stream().map(PendingRequest.Part::record).toList();
    }

    @Override
    public void committed(List<SourceRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            handedOver.removeFirst().committed();
        }
    }

    /** Stops the server, and fails the requests whose records are not committed. */
    @Override
    public void stop() {
        HttpServer open = server;
        if (open != null) {
            server = null;
            handedOver.forEach(PendingRequest.Part::lost);
            handedOver.clear();
            waiting.forEach(PendingRequest.Part::lost);
            waiting.clear();
            open.stop(STOP_SECONDS);
        }
    }

    @Override
    public void close() {
        stop();
    }
}
