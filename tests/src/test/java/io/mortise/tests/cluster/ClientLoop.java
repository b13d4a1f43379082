// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs a client on its own thread, as an application does: it repeats one step, and replaces the
 * client with a new one if a step throws.
 */
final class ClientLoop {
    /** Limits each client between bursts to about 4 steps per second, or 20 in a deep run. */
    private static final Duration STEP_INTERVAL =
            Duration.ofMillis(Boolean.getBoolean("mortise.deep") ? 50 : 250);

    private static final Duration BURST_INTERVAL = Duration.ofMillis(1);
    private static final Duration REOPEN_INTERVAL = Duration.ofMillis(200);

    /** Opens a client, calls {@link ClientLoop#repeat}, and closes the client. */
    interface Client {
        void run(ClientLoop loop, Recorder recorder) throws Exception;
    }

    interface Step {
        void run() throws Exception;
    }

    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final CountDownLatch closeRequested = new CountDownLatch(1);
    private final Client client;
    private final Recorder recorder;
    private final Thread thread;
    private volatile Duration stepInterval = STEP_INTERVAL;
    private volatile boolean opened;
    private volatile boolean bursting;
    private volatile boolean lingering;

    ClientLoop(String name, Client client, Recorder recorder) {
        this.client = client;
        this.recorder = recorder;
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            do {
                runClient();
            } while (pause(REOPEN_INTERVAL));
        } catch (InterruptedException aborted) {
            Thread.currentThread().interrupt();
        }
    }

    private void runClient() throws InterruptedException {
        try {
            client.run(this, recorder);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            recorder.failed(e);
        }
    }

    /** Repeats a step until the loop is stopped or the step throws. */
    void repeat(Step step) throws Exception {
        opened = true;
        while (pause(bursting ? BURST_INTERVAL : stepInterval)) {
            step.run();
        }
    }

    /**
     * Waits until the loop is stopped. For clients that work and reconnect on their own threads.
     */
    void idle() throws InterruptedException {
        opened = true;
        stopRequested.await();
    }

    /** Keeps a client open after its last step, until {@link #close} is called. */
    void linger() throws InterruptedException {
        lingering = true;
        closeRequested.await();
    }

    /** Returns false if the loop is stopped. */
    private boolean pause(Duration duration) throws InterruptedException {
        return !stopRequested.await(duration.toNanos(), TimeUnit.NANOSECONDS);
    }

    void setStepInterval(Duration interval) {
        stepInterval = interval;
    }

    /** While a loop bursts, it hardly pauses between its steps. */
    void setBursting(boolean bursting) {
        this.bursting = bursting;
    }

    /** Returns true once a client has been opened. */
    boolean hasOpened() {
        return opened;
    }

    /** Makes the current step the last one. Does not wait. */
    void stop() {
        stopRequested.countDown();
    }

    /** Returns true if the client will send nothing more. */
    boolean hasFinished() {
        return lingering || hasEnded();
    }

    /** Like {@link #stop}, but also closes a client that lingers. */
    void close() {
        stop();
        closeRequested.countDown();
    }

    /** Like {@link #close}, but interrupts the current step. */
    void abort() {
        close();
        thread.interrupt();
    }

    boolean hasEnded() {
        return !thread.isAlive();
    }
}
