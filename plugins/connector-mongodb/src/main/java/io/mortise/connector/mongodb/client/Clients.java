// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.client;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TrustedCertificates;

import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Creates MongoDB clients from connector settings. */
public final class Clients {
    public static final String GROUP = "Connection";

    /** The connection URI. The whole value is secret because it may contain a password. */
    public static final Setting URI =
            Setting.text(
                            "connection.uri",
                            "mongodb://USER:PASSWORD@HOST:27017/?replicaSet=NAME, or"
                                    + " mongodb+srv://...")
                    .need()
                    .hidden()
                    .in(GROUP);

    private static final String FORM =
            "must be like mongodb://USER:PASSWORD@HOST:27017/?replicaSet=NAME, with : / ? # [ ] @ %"
                    + " in the password written as %3A %2F %3F %23 %5B %5D %40 %25";

    private static final String SRV = "mongodb+srv://";
    private static final int SELECTION_SECONDS = 5;
    private static final int CONNECT_SECONDS = 5;
    private static final int READ_SECONDS = 60;

    private Clients() {}

    /** Validates the URI and TLS settings without DNS lookups. */
    public static List<SettingFault> faults(Settings settings) {
        String uri = settings.text(URI.name());
        if (uri.startsWith(SRV)) {
            return TrustedCertificates.faults(
                    settings, !uri.matches("(?i).*[?&;](tls|ssl)=false.*"));
        }
        try {
            var parsed = new ConnectionString(uri);
            return parsed.getHosts().isEmpty()
                    ? List.of(fault())
                    : TrustedCertificates.faults(
                            settings, Objects.equals(parsed.getSslEnabled(), true));
        } catch (IllegalArgumentException e) { // its message may contain the password
            return List.of(fault());
        }
    }

    private static SettingFault fault() {
        return new SettingFault(URI.name(), FORM);
    }

    /**
     * Creates a client, which connects later. Options in the URI override the defaults set here.
     */
    public static MongoClient open(TaskContext context) {
        ConnectionString uri;
        try {
            uri = new ConnectionString(context.settings().text(URI.name()));
        } catch (IllegalArgumentException e) { // its message may contain the password
            throw new RefusedException(Reason.INVALID_CONFIG, URI.name() + " " + FORM);
        }
        var builder =
                MongoClientSettings.builder()
                        .applicationName(applicationName(context.connector()))
                        .writeConcern(WriteConcern.MAJORITY.withJournal(true))
                        .readConcern(ReadConcern.MAJORITY)
                        .readPreference(ReadPreference.primary())
                        .applyToClusterSettings(
                                it ->
                                        it.serverSelectionTimeout(
                                                SELECTION_SECONDS, TimeUnit.SECONDS))
                        .applyToSocketSettings(
                                it ->
                                        it.connectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                                                .readTimeout(READ_SECONDS, TimeUnit.SECONDS));
        if (TrustedCertificates.isSet(context.settings())) {
            builder.applyToSslSettings(
                    it -> it.context(TrustedCertificates.context(context.settings())));
        }
        return MongoClients.create(builder.applyConnectionString(uri).build());
    }

    /** Returns an application name within the driver's limit of 128 bytes. */
    private static String applicationName(String connector) {
        String name = "mortise " + connector;
        return name.substring(0, Math.min(name.length(), 100));
    }

    /**
     * Returns true for a replica set or sharded cluster, which support transactions and change
     * streams.
     */
    public static boolean replicated(MongoClient client) throws MongoException {
        BsonDocument hello =
                client.getDatabase("admin")
                        .runCommand(
                                new BsonDocument("hello", new BsonInt32(1)), BsonDocument.class);
        return hello.containsKey("setName") || new BsonString("isdbgrid").equals(hello.get("msg"));
    }
}
