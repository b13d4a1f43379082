// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;
import io.mortise.kernel.metadata.MetadataRecord.UserRemoved;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The {@link UserStore} backed by the metadata. */
public final class MetadataUsers implements UserStore {
    private static final int MAX_NAME_LENGTH = 255;
    private static final int MAX_CREDENTIAL_LENGTH = 4_096;

    private static final int MAX_LOGGED_DUPLICATES = 100;
    private static final Logger LOG = LoggerFactory.getLogger(MetadataUsers.class);

    private final Metadata metadata;
    private final boolean acceptsDuplicates;
    private final Function<Metadata.Decision<Void>, CompletionStage<Void>> commit;

    /** Creates a store for the kernel's own use. Plugins get {@link BrokerSecurity#users}. */
    public MetadataUsers(Metadata metadata) {
        this(metadata, false, metadata::change);
    }

    MetadataUsers(Metadata metadata, SigningSecretGuard guard) {
        this(metadata, false, guard::commit);
    }

    private MetadataUsers(
            Metadata metadata,
            boolean acceptsDuplicates,
            Function<Metadata.Decision<Void>, CompletionStage<Void>> commit) {
        this.metadata = metadata;
        this.commit = commit;
        this.acceptsDuplicates = acceptsDuplicates;
    }

    /**
     * Returns a store that accepts the same name in several tenants. Earlier releases accepted that
     * in the configuration, so it must not stop the broker's start.
     */
    static MetadataUsers forConfiguredUsers(Metadata metadata) {
        return new MetadataUsers(metadata, true, metadata::change);
    }

    /** Logs the users who cannot log in because another tenant has a user of the same name. */
    public void warnOfDuplicates() {
        MetadataImage image = metadata.image();
        image.users().values().stream()
                .filter(user -> !user.equals(image.loginUser(user.name())))
                .limit(MAX_LOGGED_DUPLICATES)
                .forEach(
                        user ->
                                LOG.warn(
                                        "User '{}' of tenant '{}' cannot log in, because another"
                                            + " tenant has a user of the same name. Delete one of"
                                            + " them.",
                                        user.name(),
                                        user.tenant()));
    }

    @Override
    public @Nullable StoredUser find(String name) {
        return metadata.image().loginUser(name);
    }

    @Override
    public @Nullable StoredUser find(TenantId tenant, String name) {
        return metadata.image().users().find(new UserKey(tenant, name));
    }

    @Override
    public long serial(TenantId tenant, String name) {
        return UserSerials.of(metadata.image(), new Principal(tenant, name, false));
    }

    @Override
    public boolean isEmpty() {
        return metadata.image().users().isEmpty();
    }

    @Override
    public Collection<StoredUser> all(TenantId tenant) {
        List<StoredUser> users = new ArrayList<>(metadata.image().users().values());
        users.removeIf(user -> !user.tenant().equals(tenant));
        users.sort(Comparator.comparing(StoredUser::name));
        return users;
    }

    @Override
    public CompletionStage<Void> put(StoredUser user) {
        return commit.apply(putting(user));
    }

    /** Returns the decision of {@link #put}. */
    Metadata.Decision<Void> putting(StoredUser user) {
        return image -> Change.of(storing(image, user));
    }

    @Override
    public CompletionStage<Void> update(
            TenantId tenant, String name, UnaryOperator<@Nullable StoredCredential> change) {
        return commit.apply(AccessInvariants.keepingClosed(updating(tenant, name, change)));
    }

    /** Returns the decision of {@link #update}. */
    Metadata.Decision<Void> updating(
            TenantId tenant, String name, UnaryOperator<@Nullable StoredCredential> change) {
        return image -> {
            StoredUser user = image.users().find(new UserKey(tenant, name));
            StoredCredential was = user == null ? null : StoredCredential.parse(user.credential());
            StoredCredential next = change.apply(was);
            if (Objects.equals(was, next)) {
                return Change.of(List.of());
            }
            return next == null
                    ? removing(tenant, name, false).decide(image)
                    : Change.of(storing(image, new StoredUser(tenant, name, next.text())));
        };
    }

    /** A new user gets neither the groups nor the serial that the name had before. */
    private List<MetadataRecord> storing(MetadataImage image, StoredUser user) {
        List<MetadataRecord> records = new ArrayList<>(List.of(record(image, user)));
        if (image.users().find(new UserKey(user.tenant(), user.name())) == null) {
            var created = new Principal(user.tenant(), user.name(), false);
            records.addAll(Membership.removal(image, created));
            if (metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
                records.add(UserSerials.creation(image, created));
            }
        }
        return records;
    }

    private static List<MetadataRecord> removal(MetadataImage image, Principal user) {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new UserRemoved(user.tenant().name(), user.name()));
        records.addAll(Membership.removal(image, user));
        records.addAll(UserSerials.removal(image, user));
        return records;
    }

    private MetadataRecord record(MetadataImage image, StoredUser user) {
        check(user.name(), user.credential());
        boolean isNew = image.users().find(new UserKey(user.tenant(), user.name())) == null;
        if (isNew && !acceptsDuplicates && !image.usersNamed(user.name()).isEmpty()) {
            throw nameIsTaken(user.name());
        }
        return new UserPut(user.tenant().name(), user.name(), user.credential());
    }

    /** Returns the refusal of a new user whose name another tenant uses. */
    public static RefusedException nameIsTaken(String name) {
        return new RefusedException(
                Reason.RESOURCE_EXISTS,
                "another tenant has a user '%s', and user names are unique in the broker"
                        .formatted(name));
    }

    /**
     * Validates a user. Names are displayed, used in rules and sent by protocols, so they must not
     * contain control characters or whitespace, or be a name that rules reserve.
     */
    public static void check(String name, String credential) {
        boolean plain =
                name.chars().noneMatch(c -> Character.isISOControl(c) || Character.isWhitespace(c));
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || !plain
                || name.equals("*")
                || name.equals("ANONYMOUS")) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "user name '"
                            + name
                            + "' must have 1 to "
                            + MAX_NAME_LENGTH
                            + " characters without spaces, and must not be '*' or 'ANONYMOUS'");
        }
        if (credential.length() > MAX_CREDENTIAL_LENGTH) {
            throw new RefusedException(
                    Reason.TOO_LARGE,
                    "the credential of user '"
                            + name
                            + "' has more than "
                            + MAX_CREDENTIAL_LENGTH
                            + " characters");
        }
    }

    @Override
    public CompletionStage<Void> remove(TenantId tenant, String name) {
        return metadata.change(AccessInvariants.keepingClosed(removing(tenant, name, false)));
    }

    /** Returns the decision of {@link #remove}. The user's denials always stay. */
    static Metadata.Decision<Void> removing(TenantId tenant, String name, boolean keepRules) {
        return image -> {
            if (image.users().find(new UserKey(tenant, name)) == null) {
                throw new RefusedException(
                        Reason.UNKNOWN_RESOURCE, "there is no user '" + name + "'");
            }
            var records = new ArrayList<>(removal(image, new Principal(tenant, name, false)));
            if (!keepRules) {
                AccessRules.grantsTo(image, tenant, name)
                        .forEach(it -> records.add(new MetadataRecord.RuleRemoved(it.id())));
            }
            return Change.of(records);
        };
    }

    @Override
    public Registration onChange(Listener listener) {
        boolean[] present = {true};
        Registration registration =
                metadata.onChange(
                        (_, _, records) -> {
                            if (!present[0]) {
                                tell(listener, records);
                            }
                        });
        present[0] = false;
        return PluginResources.of(listener).own(registration);
    }

    private static void tell(Listener listener, List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            switch (record) {
                case UserPut put -> listener.changed(new TenantId(put.tenant()), put.name());
                case UserRemoved removed ->
                        listener.changed(new TenantId(removed.tenant()), removed.name());
                default -> {} // unrelated to users
            }
        }
    }
}
