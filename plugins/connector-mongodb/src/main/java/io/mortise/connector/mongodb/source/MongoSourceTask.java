// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;

import io.mortise.connector.mongodb.client.Clients;
import io.mortise.connector.mongodb.client.Failures;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reads a change stream. For an initial copy, the task saves the stream's position, copies the
 * documents and then resumes from that position, so no change made during the copy is lost.
 */
final class MongoSourceTask implements SourceTask {
    private static final String PARTITION = "changes";
    private static final String TOKEN = "token";
    private static final String COPIED = "copied";
    private static final int MAX_RECORDS = 2_000;
    private static final int MAX_BYTES = 16 << 20;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final TaskContext context;
    private final Settings settings;
    private final EventMapper mapper;
    private final List<Skipped> skipped = new ArrayList<>();
    private final List<InputGap> gaps = new ArrayList<>();
    private @Nullable MongoClient client;
    private @Nullable ClientSession session;
    private @Nullable Copy copy;
    private @Nullable Changes changes;

    /** The resume token that {@link #positions} last reported, at the time {@link #toldAt}. */
    private @Nullable BsonDocument lastReportedToken;

    private long toldAt;

    /** The rejection that the next poll throws, after the records before it are committed. */
    private @Nullable RefusedException rejection;

    MongoSourceTask(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
        this.mapper = new EventMapper(settings);
    }

    @Override
    public void start(Map<String, String> positions) throws RetriableException {
        String position = positions.get(PARTITION);
        try {
            MongoClient opened = Clients.open(context);
            client = opened;
            if (!Clients.replicated(opened)) {
                throw new RefusedException(Reason.UNSUPPORTED, MongoSource.NO_CHANGES);
            }
            BsonDocument at = position == null ? new BsonDocument() : BsonDocument.parse(position);
            BsonDocument token = at.getDocument(TOKEN, null);
            if (at.containsKey(COPIED)
                    || position == null
                            && settings.text(SourceSettings.STARTUP).equals(SourceSettings.COPY)) {
                ClientSession causal = opened.startSession();
                session = causal;
                token = token == null ? Changes.now(opened, settings, causal) : token;
                copy = new Copy(opened, causal, settings, at.getDocument(COPIED, null));
            }
            changes = new Changes(opened, settings, token);
        } catch (MongoException e) {
            stop();
            throw translated(e);
        }
    }

    @Override
    public List<SourceRecord> poll() throws RetriableException {
        Changes stream = changes;
        if (stream == null) {
            throw new IllegalStateException("poll before start");
        }
        if (rejection != null) {
            throw rejection;
        }
        try {
            List<SourceRecord> records = new ArrayList<>();
            int bytes = 0;
            while (records.size() + skipped.size() < MAX_RECORDS && bytes < MAX_BYTES) {
                BsonDocument copied = copy == null ? null : copy.next();
                if (copy != null && copied == null) {
                    endCopy();
                }
                if (copied == null && !records.isEmpty() && !stream.ready()) {
                    break;
                }
                BsonDocument event = copied == null ? nextChange(stream) : copied;
                if (event == null) {
                    break;
                }
                EventMapper.Mapped mapped = mapper.map(event, position(stream, copied));
                if (mapped == null) {
                    continue;
                }
                SourceRecord record = mapped.record();
                bytes += record.value() == null ? 0 : record.value().length;
                if (mapped.fault() == null) {
                    records.add(record);
                } else if (settings.text("errors.tolerance").equals("all")) {
                    skipped.add(new Skipped(record, false, mapped.fault()));
                } else {
                    rejection = new RefusedException(Reason.INVALID_REQUEST, mapped.fault());
                    break;
                }
            }
            return records;
        } catch (MongoException e) {
            throw translated(e);
        }
    }

    /** Returns the next event, or null if there is none yet or the stream has met a gap. */
    private @Nullable BsonDocument nextChange(Changes stream) {
        try {
            return stream.next();
        } catch (MongoException e) {
            if (!Failures.isHistoryLost(e)) {
                throw e;
            }
            gaps.add(
                    new InputGap(
                            "MongoDB's oplog no longer reaches back to where this connector"
                                    + " stopped, so changes are missing. MongoDB reported: "
                                    + Failures.text(e),
                            1,
                            "Make the oplog larger (replSetResizeOplog), then delete the connector and create it again with %s=%s, which copies all documents again"
                                    .formatted(SourceSettings.STARTUP, SourceSettings.COPY)));
            stream.skipLostHistory();
            return null;
        }
    }

    @Override
    public List<InputGap> gaps() {
        List<InputGap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    @Override
    public List<Skipped> skipped() {
        List<Skipped> taken = List.copyOf(skipped);
        skipped.clear();
        return taken;
    }

    private static SourcePosition position(Changes stream, @Nullable BsonDocument copied) {
        var offset = new BsonDocument(TOKEN, stream.token());
        if (copied != null) {
            offset.append(COPIED, copied.getDocument("_id"));
        }
        return new SourcePosition(PARTITION, offset.toJson());
    }

    /**
     * Reports the stream's position while idle, so that a restart does not need old oplog entries.
     */
    @Override
    public List<SourcePosition> positions() {
        BsonDocument token = changes == null || copy != null ? null : changes.token();
        long now = context.plugin().clock().nanoTime();
        if (token == null
                || rejection != null
                || token.equals(lastReportedToken)
                || lastReportedToken != null && now - toldAt < IDLE_NANOS) {
            return List.of();
        }
        lastReportedToken = token;
        toldAt = now;
        return List.of(position(changes, null));
    }

    private RetriableException translated(MongoException failure) {
        if (Failures.isResumeEventMissing(failure)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the change stream does not contain the event at which this connector stopped."
                            + " If you have changed database, collection or pipeline, undo that."
                            + " Otherwise delete the connector and create it again with "
                            + SourceSettings.STARTUP
                            + "="
                            + SourceSettings.COPY
                            + ". MongoDB reported: "
                            + Failures.text(failure));
        }
        return Failures.translated("cannot read changes", failure);
    }

    private void endCopy() {
        if (copy != null) {
            copy.close();
            copy = null;
        }
        if (session != null) {
            session.close();
            session = null;
        }
    }

    @Override
    public void stop() {
        endCopy();
        if (changes != null) {
            changes.close();
            changes = null;
        }
        if (client != null) {
            client.close();
            client = null;
        }
        lastReportedToken = null;
        rejection = null;
        skipped.clear();
        gaps.clear();
    }

    @Override
    public void close() {
        stop();
    }
}
