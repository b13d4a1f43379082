// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.stubs.OutputStub;
import io.mortise.spi.testing.stubs.TaskContextStub;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs a query's task with a fake clock, and commits its output in memory. */
final class QueryRun implements TaskContextStub, OutputStub {
    private final FakeClock clock = new FakeClock();
    private final Settings settings;
    private final SinkTask task;
    private final List<String> outputs;
    private final Map<String, byte[]> table = new HashMap<>();
    private final List<SourceRecord> pending = new ArrayList<>();
    private final List<SourceRecord> committed = new ArrayList<>();
    private final List<String> rejections = new ArrayList<>();
    private final List<String> increments = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Map<String, String> pendingState = new HashMap<>();
    private Map<String, String> state = Map.of();
    private List<SinkPartition> partitions = List.of(new SinkPartition("factory", 2));
    private List<SinkPartition> preferred = List.of();
    private boolean caughtUp;
    private boolean ended;

    /** Starts a task. The clock shows 1 000 s after the epoch. */
    QueryRun(String sql, String... more) throws Exception {
        clock.jumpWallMillis(1_000_000 - clock.wallMillis());
        settings = settingsOf(sql, more);
        assertThat(new QueryConnector().validate(settings)).as(sql).isEmpty();
        task = new QueryTask(this, clock);
        outputs = new QueryConnector().outputs(settings);
        restart();
    }

    /** Creates settings from a query and from texts of the form NAME=VALUE. */
    static Settings settingsOf(String sql, String... more) {
        Map<String, String> values =
                new HashMap<>(Map.of("sql", sql, "output.topic", "out", "errors.tolerance", "all"));
        for (String setting : more) {
            String[] parts = setting.split("=", 2);
            values.put(parts[0], parts[1]);
        }
        return new Settings(values);
    }

    void put(long timestampMillis, String json) throws Exception {
        put(timestampMillis, json.getBytes(UTF_8));
    }

    void put(long timestampMillis, byte @Nullable [] value) throws Exception {
        put(2, 7, timestampMillis, value);
    }

    void put(int partition, long offset, long timestampMillis, byte @Nullable [] value)
            throws Exception {
        var record =
                new SinkRecord(
                        "factory",
                        "factory",
                        partition,
                        offset,
                        timestampMillis,
                        "line1/temp".getBytes(UTF_8),
                        value,
                        List.of(new Header("unit", "°C".getBytes(UTF_8))));
        put(record);
    }

    void put(SinkRecord record) throws Exception {
        task.put(List.of(record), rejected -> rejected.forEach(it -> rejections.add(it.why())));
    }

    /** Puts messages that have the same timestamp, and commits. */
    QueryRun send(long timestampMillis, String... messages) throws Exception {
        for (String message : messages) {
            put(timestampMillis, message);
        }
        return commit();
    }

    /** Returns true if the broker would let an edited query start with this state. */
    boolean allowsEdit(String sql, String... more) {
        var connector = new QueryConnector();
        Settings edited = settingsOf(sql, more);
        return connector.stateSignature(edited).equals(connector.stateSignature(settings))
                || connector.acceptsState(edited, state);
    }

    /** Starts an edited query with this state. */
    QueryRun edit(String sql, String... more) throws Exception {
        assertThat(allowsEdit(sql, more)).isTrue();
        var edited = new QueryRun(sql, more);
        edited.restore(state);
        return edited.commit();
    }

    void putRow(String key, String value) {
        table.put(new QueryConnector().tableKey(key.getBytes(UTF_8)), value.getBytes(UTF_8));
    }

    @Override
    public byte @Nullable [] lookup(String name, String key) {
        assertThat(new QueryConnector().tables(settings)).contains(name);
        return table.get(key);
    }

    QueryRun commit() throws Exception {
        preferred = List.of();
        assertThat(task.flush()).isNull();
        committed.addAll(pending);
        pending.clear();
        state = Map.copyOf(pendingState);
        return this;
    }

    /** Lets time pass, with a flush every 200 ms. */
    QueryRun idle(long millis, boolean atEnd) throws Exception {
        caughtUp = atEnd;
        for (long passed = 0; passed < millis; passed += 200) {
            clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(200));
            commit();
        }
        caughtUp = false;
        return this;
    }

    /** Lets time pass without a flush, as in an outage. */
    void stall(long millis) {
        clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Closes all windows, as a trial run does. */
    QueryRun end() throws Exception {
        ended = true;
        return commit();
    }

    /** Discards everything since the last commit, and starts the same task again. */
    void restart() throws Exception {
        task.stop();
        pending.clear();
        pendingState = new HashMap<>(state);
        task.start(partitions);
    }

    /** Restarts the task with another number of partitions. */
    QueryRun partitions(int count) throws Exception {
        partitions =
                IntStream.range(0, count).mapToObj(it -> new SinkPartition("factory", it)).toList();
        restart();
        return this;
    }

    /** Restarts the task with a stored state. */
    void restore(Map<String, String> stored) throws Exception {
        state = stored;
        restart();
    }

    /** Returns the partitions that the task asked for in its last flush. */
    List<Integer> preferred() {
        return preferred.stream().map(SinkPartition::partition).toList();
    }

    @Override
    public void prefer(List<SinkPartition> wanted) {
        preferred = wanted;
    }

    List<SourceRecord> records() {
        return committed;
    }

    List<String> values(String topic) {
        return committed.stream()
                .filter(it -> it.topic().equals(topic))
                .map(it -> new String(requireNonNull(it.value()), UTF_8))
                .toList();
    }

    /** Returns the key and the value of each result. */
    List<String> keyedResults() {
        return committed.stream()
                .filter(it -> it.topic().equals("out"))
                .map(it -> Texts.decode(it.key(), "key") + " " + Texts.decode(it.value(), "value"))
                .toList();
    }

    List<String> rejections() {
        return rejections;
    }

    List<String> warnings() {
        return warnings;
    }

    @Override
    public void warn(String message) {
        warnings.add(message);
    }

    List<String> increments() {
        return increments;
    }

    @Override
    public void increment(String counter) {
        assertThat(new QueryConnector().counters(settings)).contains(counter);
        increments.add(counter);
    }

    @Override
    public void emit(SourceRecord record) {
        assertThat(outputs).contains(record.topic());
        pending.add(record);
    }

    @Override
    public Map<String, String> state() {
        return state;
    }

    @Override
    public void setState(String key, @Nullable String value) {
        pendingState.compute(key, (_, _) -> value);
    }

    @Override
    public boolean caughtUp() {
        return caughtUp;
    }

    @Override
    public boolean endOfInput() {
        return ended;
    }

    @Override
    public Output output() {
        return this;
    }

    @Override
    public Settings settings() {
        return settings;
    }

    @Override
    public String connector() {
        return "query";
    }

    @Override
    public List<String> topics() {
        return List.of("factory");
    }

    @Override
    public int index() {
        return 0;
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public PluginContext plugin() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Journal journal(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void divideAnew() {
        throw new UnsupportedOperationException();
    }
}
