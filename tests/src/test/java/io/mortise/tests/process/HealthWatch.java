// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Asks a broker's health route five times a second, and remembers the slowest answer. */
public final class HealthWatch implements AutoCloseable {
    private final AtomicLong slowestMillis = new AtomicLong();
    private final AtomicInteger failures = new AtomicInteger();
    private final Thread thread;

    public HealthWatch(BrokerProcess broker) {
        URI route = URI.create("http://127.0.0.1:" + broker.adminPort() + "/health/ready");
        HttpRequest request = HttpRequest.newBuilder(route).timeout(Duration.ofSeconds(30)).build();
        thread = Thread.ofPlatform().daemon().start(() -> watch(request));
    }

    private void watch(HttpRequest request) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            ask(http, request); // warms the client up
            while (true) {
                long began = System.nanoTime();
                ask(http, request);
                slowestMillis.accumulateAndGet((System.nanoTime() - began) / 1_000_000, Math::max);
                Thread.sleep(200);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void ask(HttpClient http, HttpRequest request) throws InterruptedException {
        try {
            int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            failures.addAndGet(status == 200 ? 0 : 1);
        } catch (IOException e) {
            failures.incrementAndGet();
        }
    }

    public long slowestMillis() {
        return slowestMillis.get();
    }

    /** Returns the number of requests that were not answered with 200. */
    public int failures() {
        return failures.get();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
