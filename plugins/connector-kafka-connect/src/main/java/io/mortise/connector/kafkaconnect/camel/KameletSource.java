// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.get;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.connector.kafkaconnect.task.Failures;
import io.mortise.spi.connector.FileIntake;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.SourceTask.Skipped;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Receives messages from a Kamelet, one at a time. Camel's consumer thread waits in the route until
 * the broker has committed the message's records. The listed Kamelets acknowledge or delete a
 * message only after its route has ended without an exception, so none is lost.
 */
final class KameletSource extends KameletConnector implements SourceConnector {
    static final int MAX_VALUE_BYTES = 16 << 20;

    private static final String TOPIC = "topic";
    private static final long POLL_MILLIS = 500;

    /**
     * How long after a stop a message that was not stored is held back. Otherwise the server could
     * deliver it again and again while the consumer stops, and discard it as undeliverable.
     */
    private static final long RELEASE_DELAY_MILLIS = 1_500;

    KameletSource(ConnectPlugin plugin, Kamelet kamelet) {
        super(plugin, kamelet);
    }

    @Override
    public List<Setting> settings() {
        List<Setting> settings = new ArrayList<>(super.settings());
        settings.add(Setting.text(TOPIC, "the topic that receives the messages").need());
        if (readsFiles()) {
            settings.addAll(FileIntake.settings("moved to " + FileClaims.DEFAULT_TARGET));
            settings.add(
                    Setting.flag(
                                    FileClaims.DELETE,
                                    "whether a stored file is deleted instead of being moved, which"
                                            + " loses the rest of an upload that has stalled")
                            .orElse("false"));
            settings.addAll(FileRecords.SETTINGS);
        }
        return settings;
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(super.validate(settings));
        if (!settings.text(FileIntake.MOVE_TO).matches("[^\\\\*?\\p{Cntrl}]*")) {
            faults.add(
                    new SettingFault(
                            FileIntake.MOVE_TO, "must not contain \\ * ? or a control character"));
        }
        if (settings.has(FileIntake.MOVE_TO) && settings.flag(FileClaims.DELETE)) {
            faults.add(
                    new SettingFault(
                            FileClaims.DELETE, "cannot be combined with " + FileIntake.MOVE_TO));
        }
        return faults;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new Task(context);
    }

    private boolean readsFiles() {
        return kamelet.review("endpoint").has("processStrategy");
    }

    private record Delivery(
            List<SourceRecord> records, List<Skipped> skipped, CompletableFuture<Boolean> stored) {}

    /** The state that Camel's threads share with the task between one start and its stop. */
    private final class Receiver {
        private final String topic;
        private final Settings settings;
        private final FileRecords files;
        private final MovedFiles moved;

        /** Has at most one element for each consumer thread. */
        private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();

        private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        private final CompletableFuture<Exception> failure = new CompletableFuture<>();

        Receiver(Settings settings, Clock clock, Map<String, String> positions) {
            this.moved = new MovedFiles(clock, positions);
            this.settings = settings;
            this.topic = settings.text(TOPIC);
            this.files = new FileRecords(settings, topic, LinePosition.of(positions), this::store);
        }

        /** Returns the route's end, and the beans to which consumers report their failures. */
        Map<String, Object> beans(PluginContext context) {
            Map<String, Object> beans = new HashMap<>();
            bind(beans, "receiver", "org.apache.camel.Processor", it -> receive(it[0]));
            bind(beans, "exceptionHandler", "org.apache.camel.spi.ExceptionHandler", this::report);
            bind(beans, "exceptionListener", "jakarta.jms.ExceptionListener", this::report);
            bind(beans, "errorHandler", "org.springframework.util.ErrorHandler", this::refuse);
            if (readsFiles()) {
                var claims = new FileClaims(failure, context, settings, files, moved);
                String prefix = "org.apache.camel.component.file.";
                Class<?> filter = Reflection.type(plugin, prefix + "GenericFileFilter");
                beans.put("fileSelection", Reflection.implement(filter, claims.filter()));
                beans.put("splitsLines", FileRecords.splitsLines(settings));
                Class<?> strategy = Reflection.type(plugin, prefix + "GenericFileProcessStrategy");
                beans.put("fileClaims", Reflection.implement(strategy, claims));
                Class<?> polls =
                        Reflection.type(plugin, "org.apache.camel.spi.PollingConsumerPollStrategy");
                beans.put("pollChecks", Reflection.implement(polls, claims.pollStrategy()));
            }
            return beans;
        }

        private void bind(
                Map<String, Object> beans, String name, String type, Reflection.Handler handler) {
            Class<?> found = plugin.find(type);
            if (found != null) {
                beans.put(name, Reflection.implement(found, handler));
            }
        }

        /** Fails the task at a JMS message that Camel cannot read. Retries would use it up. */
        private void refuse(Object[] arguments) throws Exception {
            failure.complete(
                    new IllegalStateException(Failures.describe((Throwable) arguments[0])));
            holdBack();
        }

        private void holdBack() throws Exception {
            stopped.get();
            TimeUnit.MILLISECONDS.sleep(RELEASE_DELAY_MILLIS);
        }

        private void report(Object[] arguments) throws Exception {
            if (arguments[arguments.length - 1] instanceof Throwable thrown) {
                if (isAboutContent(thrown)) {
                    failure.complete(JmsRecord.unreadable("the next message", thrown));
                    holdBack();
                }
                failure.complete(CamelRoute.retriable(thrown));
            }
        }

        /** Returns only if the whole message is stored, because Camel then acknowledges it. */
        private void receive(Object exchange) throws Exception {
            try {
                storeMessage(exchange);
                return;
            } catch (IOException interruptedTransfer) {
                failure.complete(CamelRoute.retriable(interruptedTransfer));
            } catch (Exception unreadable) {
                failure.complete(unreadable);
            }
            holdBack();
            throw new IOException("the connector stopped before the message was stored");
        }

        private void storeMessage(Object exchange) throws Exception {
            Object message = get(exchange, "getMessage");
            if (!readsFiles()) {
                store(List.of(JmsRecord.of(plugin, topic, get(message, "getBody"))), List.of());
                return;
            }
            var claim = (FileClaims.Claim) get(exchange, "getProperty", FileClaims.CLAIM);
            try (var content = (InputStream) get(message, "getBody", InputStream.class)) {
                files.store(claim.name(), claim.bytes(), content);
            }
        }

        private void store(List<SourceRecord> records, List<Skipped> skipped) throws Exception {
            var stored = new CompletableFuture<Boolean>();
            deliveries.add(new Delivery(records, skipped, stored));
            CompletableFuture.anyOf(stored, stopped).get();
            if (!stored.isDone()) {
                throw new IOException("the connector has stopped");
            }
        }
    }

    /** Returns true if a JMS client could not decode a message while it received it. */
    private static boolean isAboutContent(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof CharacterCodingException
                    || cause.getClass().getName().equals("jakarta.jms.MessageFormatException")) {
                return true;
            }
        }
        return false;
    }

    private final class Task implements SourceTask {
        private final TaskContext context;
        private @Nullable Receiver receiver;
        private @Nullable CamelRoute route;
        private @Nullable Delivery polled;
        private List<String> removedPartitions = List.of();

        Task(TaskContext context) {
            this.context = context;
        }

        @Override
        public void start(Map<String, String> positions) throws Exception {
            receiver = new Receiver(context.settings(), context.plugin().clock(), positions);
            polled = null;
            route = new CamelRoute(plugin);
            route.start(kamelet, context.settings(), receiver.beans(context.plugin()));
        }

        @Override
        public List<SourceRecord> poll() throws Exception {
            Receiver current = requireNonNull(receiver);
            if (polled != null && polled.records().isEmpty()) {
                polled.stored().complete(true); // The broker has stored its dead letters by now.
            }
            if (current.failure.isDone()) {
                throw current.failure.get();
            }
            // The broker stores the positions of moved files only after an empty poll.
            polled =
                    current.moved.hasOverdueChanges()
                            ? null
                            : current.deliveries.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            return polled == null ? List.of() : polled.records();
        }

        @Override
        public List<InputGap> gaps() {
            return requireNonNull(receiver).moved.takeGaps();
        }

        @Override
        public List<SourcePosition> positions() {
            MovedFiles.Changes changes = requireNonNull(receiver).moved.takeChanges();
            removedPartitions = changes.removed();
            return changes.stored();
        }

        @Override
        public List<String> removedPartitions() {
            return removedPartitions;
        }

        @Override
        public List<Skipped> skipped() {
            return polled == null ? List.of() : polled.skipped();
        }

        @Override
        public void committed(List<SourceRecord> records) {
            // The broker commits only the first records if it must stop at an invalid one.
            if (polled != null && records.size() == polled.records().size()) {
                polled.stored().complete(true);
            }
        }

        @Override
        public void stop() {
            try (CamelRoute _ = route) {
                route = null;
                if (receiver != null) {
                    receiver.stopped.complete(true);
                }
            }
        }

        @Override
        public void close() {
            stop();
        }
    }
}
