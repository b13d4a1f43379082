// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.util.stream.Collectors.toSet;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFile.NewUser;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.security.SecretComparison.Match;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Compares users.yaml with the users and rules of one metadata image. */
final class UsersFileDifferences {
    private final UsersFile file;
    private final MetadataImage image;
    private final BrokerSecurity security;
    private final @Nullable String administrator;

    /**
     * Creates a comparison.
     *
     * @param administrator the user that the environment defines, or null. That user and its rules
     *     are not reported as differences.
     */
    UsersFileDifferences(
            UsersFile file,
            MetadataImage image,
            BrokerSecurity security,
            @Nullable String administrator) {
        this.file = file;
        this.image = image;
        this.security = security;
        this.administrator = administrator;
    }

    /** Returns the stored users that the file does not have. */
    List<StoredUser> extraUsers() {
        Set<Principal> listed =
                file.users().stream()
                        .map(user -> new Principal(user.tenant(), user.name(), false))
                        .collect(toSet());
        return image.users().values().stream()
                .filter(user -> !listed.contains(new Principal(user.tenant(), user.name(), false)))
                .filter(user -> !isAdministrator(user.tenant(), user.name()))
                .sorted(Comparator.comparing(StoredUser::name))
                .toList();
    }

    /** Returns the stored rules that the file does not have. */
    List<AccessRule> extraRules() {
        Set<AccessRule> listed = Set.copyOf(file.rules());
        return image.rules().values().stream()
                .filter(rule -> !listed.contains(rule))
                .filter(
                        rule ->
                                rule.isForGroup()
                                        || !isAdministrator(
                                                rule.tenant(), RulePrincipals.name(rule)))
                .sorted(Comparator.comparing(AccessRule::principal).thenComparing(AccessRule::id))
                .toList();
    }

    private boolean isAdministrator(TenantId tenant, String name) {
        return tenant.equals(TenantId.DEFAULT) && name.equals(administrator);
    }

    /** Compares password and signing secret. Takes as long as a login. */
    Match compare(NewUser user, StoredUser storedUser) {
        StoredCredential stored = StoredCredential.parse(storedUser.credential());
        return Objects.equals(signingSecret(user), stored.signingSecret())
                ? comparePassword(user, stored)
                : Match.DIFFERENT;
    }

    /** Like {@link #compare}, without the signing secret. */
    Match comparePassword(NewUser user, StoredCredential stored) {
        String password = user.password();
        return password == null
                ? SecretComparison.ofCredential(
                        encode(user).withSigningSecret(null), stored.withSigningSecret(null))
                : SecretComparison.ofPassword(security, password, stored);
    }

    /** An encoded credential may include a signing secret. */
    static @Nullable String signingSecret(NewUser user) {
        String included =
                StoredCredential.parse(Objects.requireNonNullElse(user.credential(), ""))
                        .signingSecret();
        return included == null ? user.signingSecret() : included;
    }

    /** Returns the stored form of a user's secrets. Hashing a password takes as long as a login. */
    StoredCredential encode(NewUser user) {
        String password = user.password();
        String credential =
                password == null
                        ? Objects.requireNonNullElse(user.credential(), "")
                        : security.encode(password.getBytes(StandardCharsets.UTF_8));
        if (credential == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the password of user '"
                            + user.name()
                            + "' cannot be stored: no authenticator that stores passwords is"
                            + " running; start one, such as auth-builtin");
        }
        return StoredCredential.parse(credential).withSigningSecret(signingSecret(user));
    }
}
