// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;

import io.mortise.connector.mongodb.client.Clients;
import io.mortise.connector.mongodb.client.Failures;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import java.util.List;

/** The source connector, which publishes MongoDB documents and their changes to topics. */
public final class MongoSource implements SourceConnector {
    static final String NO_CHANGES =
            "the server is not a replica set, so it has no change streams; start mongod with"
                    + " --replSet NAME and initiate it once: rs.initiate()";

    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Reads documents and their changes from MongoDB.";
    }

    @Override
    public List<Setting> settings() {
        return SourceSettings.all();
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        return SourceSettings.faults(settings);
    }

    @Override
    public void test(TaskContext context) throws Exception {
        try (MongoClient client = Clients.open(context)) {
            if (!Clients.replicated(client)) {
                throw new RefusedException(Reason.UNSUPPORTED, NO_CHANGES);
            }
            try (var changes = new Changes(client, context.settings(), null)) {
                changes.next();
            }
        } catch (MongoException e) {
            throw Failures.translated("cannot read changes", e);
        }
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new MongoSourceTask(context);
    }

    /**
     * The change stream position is committed with the records. A document that is inserted during
     * the initial copy may be delivered twice: in the copy and as a change.
     */
    @Override
    public Guarantee guarantee(Settings settings) {
        return settings.text(SourceSettings.STARTUP).equals(SourceSettings.COPY)
                ? Guarantee.AT_LEAST_ONCE
                : Guarantee.EXACTLY_ONCE;
    }
}
