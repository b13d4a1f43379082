// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.CallerRights;
import io.mortise.kernel.connector.ConnectorAuthor;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.Denials;
import io.mortise.kernel.security.UserSerials;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.UserStore;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a connector run only while its author has the rights that it uses. They are checked at each
 * start of its tasks, and again after each change of rights. A connector whose verdict changes is
 * restarted, which fails it or lets it continue. Thread-safe.
 */
final class AuthorWatch implements AutoCloseable {
    /**
     * The last check of a connector.
     *
     * @param refusal null if the connector may run
     */
    private record Verdict(RequiredRights required, @Nullable String refusal) {}

    private final ConnectorRuntime connectors;
    private final Metadata metadata;
    private final BrokerSecurity security;
    private final Scheduler scheduler;
    private final AtomicBoolean checkPending = new AtomicBoolean();
    private final Registration listening;

    /**
     * By connector name. Changed under this lock, so that a start cannot miss a change of rights.
     */
    private final Map<String, Verdict> verdicts = new ConcurrentHashMap<>();

    /** Counts the changes that can affect a verdict. */
    private final AtomicLong changes = new AtomicLong();

    /** The number of changes that the verdicts reflect. */
    private volatile long checkedChanges;

    /** The version of the rights at the last change of the metadata. */
    private volatile long rightsVersion;

    AuthorWatch(
            ConnectorRuntime connectors,
            Metadata metadata,
            BrokerSecurity security,
            Scheduler scheduler) {
        this.connectors = connectors;
        this.metadata = metadata;
        this.security = security;
        this.scheduler = scheduler;
        this.listening = metadata.onChange((_, _, records) -> changed(records));
    }

    /** Returns the author to store for a caller. */
    ConnectorAuthor authorFor(CallerRights rights, List<String> copiedBack) {
        Principal user = rights.caller().principal();
        long serial = UserSerials.of(metadata.image(), user);
        return new ConnectorAuthor(
                user.tenant().name(),
                user.name(),
                user.anonymous(),
                rights.host(),
                serial,
                serial == UserStore.NOT_STORED ? security.memberships().groups(user) : List.of(),
                copiedBack);
    }

    @Nullable ConnectorAuthor authorOf(String connector) {
        return ConnectorAuthor.find(metadata.image(), connector);
    }

    /** Returns true if rules apply, but not to this connector, and an update would change that. */
    boolean needsAuthor(String connector) {
        return !security.isOpen()
                && metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)
                && authorOf(connector) == null;
    }

    /**
     * Throws a {@link RefusedException} if a connector must not start. Blocks.
     *
     * @return a check that throws once the connector must stop, without waiting for its restart
     */
    Runnable admit(ConnectorDefinition connector) {
        RequiredRights required = RequiredRights.of(connectors.catalog(), connector);
        String refusal;
        synchronized (this) {
            refusal = refusal(connector.name(), required);
            verdicts.put(connector.name(), new Verdict(required, refusal));
        }
        if (refusal != null) {
            throw new RefusedException(Reason.NOT_AUTHORIZED, refusal);
        }
        return () -> requireCurrentRights(connector.name());
    }

    private void requireCurrentRights(String connector) {
        if (checkedChanges != changes.get()) {
            checkAll();
        }
        Verdict verdict = verdicts.get(connector);
        if (verdict != null && verdict.refusal != null) {
            throw new RefusedException(Reason.NOT_AUTHORIZED, verdict.refusal);
        }
    }

    /** The security service has subscribed earlier, so it has already applied the records. */
    private void changed(List<MetadataRecord> records) {
        long version = security.version();
        boolean relevant =
                version != rightsVersion || records.stream().anyMatch(ConnectorAuthor::isChangedBy);
        rightsVersion = version;
        if (relevant) {
            changes.incrementAndGet();
            if (checkPending.compareAndSet(false, true)) {
                scheduler.execute(this::checkAll);
            }
        }
    }

    private synchronized void checkAll() {
        checkPending.set(false);
        long count = changes.get();
        if (count == checkedChanges) {
            return;
        }
        verdicts.keySet().removeIf(name -> metadata.image().connectors().find(name) == null);
        verdicts.replaceAll(
                (name, before) -> {
                    String refusal = refusal(name, before.required);
                    if (!Objects.equals(refusal, before.refusal)) {
                        connectors.renewSoon(name);
                    }
                    return new Verdict(before.required, refusal);
                });
        checkedChanges = count;
    }

    private @Nullable String refusal(String connector, RequiredRights required) {
        MetadataImage image = metadata.image();
        ConnectorAuthor author = ConnectorAuthor.find(image, connector);
        if (author == null || author.principal().isBroker()) {
            return null;
        }
        String remedy =
                "'mortise connector update %s --adopt' makes another user the author"
                        .formatted(connector);
        boolean stored = author.serial() != UserStore.NOT_STORED;
        if (stored && UserSerials.of(image, author.principal()) != author.serial()) {
            return "its author, user '%s', has been deleted. %s".formatted(author.user(), remedy);
        }
        RequiredRights all = required.reading(author.copiedBack());
        try {
            if (stored) {
                all.requireOf(
                        new CallerRights(security, new Caller(author.principal(), author.host())));
            } else {
                all.requireNotDenied(
                        denials(author, all.tenant()), denials(author, TenantId.DEFAULT));
            }
            return null;
        } catch (RefusedException refused) {
            return "its author, user '%s', has lost a right: %s. It continues when the right returns, and %s"
                    .formatted(author.user(), refused.refusal().message(), remedy);
        }
    }

    /** A user's groups count only in its own tenant. */
    private Denials denials(ConnectorAuthor author, TenantId tenant) {
        return security.denialsOf(
                new Principal(tenant, author.user(), author.anonymous()),
                author.host(),
                tenant.name().equals(author.tenant()) ? author.groups() : List.of());
    }

    @Override
    public void close() {
        listening.close();
    }
}
