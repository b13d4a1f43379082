// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPException;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Verifies a password by binding as its user, and looks up the groups of connected users.
 * Thread-safe.
 */
final class LdapAuthenticator implements ExternalAuthenticator, GroupSource {
    private static final Logger LOG = LoggerFactory.getLogger(LdapAuthenticator.class);

    // Servers close a connection that sends a large request, which would look like an outage.
    private static final int MAX_NAME_LENGTH = 255;
    private static final int MAX_PASSWORD_BYTES = 1_024;

    private static final Verdict WRONG = deny("user name or password is wrong");
    private static final Verdict UNAVAILABLE =
            Verdict.deny(new Refusal(Reason.NOT_READY, "the directory is unavailable"));

    private final Directory directory;
    private final UserLookup users;
    private final IdentityReader identities;

    /** Set if there is no service account, so that each user reads its own entry after its bind. */
    private final UserLookup.@Nullable ByTemplate directBind;

    LdapAuthenticator(
            Directory directory,
            UserLookup users,
            IdentityReader identities,
            boolean hasServiceAccount) {
        this.directory = directory;
        this.users = users;
        this.identities = identities;
        this.directBind =
                !hasServiceAccount && users instanceof UserLookup.ByTemplate it ? it : null;
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        String name = requireNonNull(credentials.username());
        byte[] password = requireNonNullElse(credentials.password(), new byte[0]);
        if (name.length() > MAX_NAME_LENGTH
                || name.chars().anyMatch(Character::isISOControl)
                || password.length > MAX_PASSWORD_BYTES) {
            return WRONG;
        }
        try {
            return directory.run(session -> logIn(session, name, password));
        } catch (IOException _) {
            return UNAVAILABLE; // the directory has logged the cause
        }
    }

    private Verdict logIn(Session session, String name, byte[] password) throws LDAPException {
        try {
            return directBind == null
                    ? findAndBind(session, name, password)
                    : bindAndRead(session, directBind.dn(name), password);
        } catch (InvalidUserException e) {
            return deny(String.valueOf(e.getMessage()));
        }
    }

    private Verdict findAndBind(Session session, String name, byte[] password)
            throws LDAPException, InvalidUserException {
        Entry entry = find(session, name);
        if (entry == null) {
            return Verdict.ABSTAIN;
        } else if (!session.bindAsUser(entry.getParsedDN(), password)) {
            return WRONG;
        }
        Principal user = identities.principal(entry);
        // Polls find the user by this name, and no other entry may share its rights.
        Entry named = user.name().equals(name) ? entry : find(session, user.name());
        if (named == null || !named.getParsedDN().equals(entry.getParsedDN())) {
            return deny(
                    "the directory does not find the user by its '"
                            + identities.nameAttribute()
                            + "'");
        }
        session.bindAsReader();
        return accept(session, entry, user);
    }

    /** Never abstains, because servers answer an unknown DN like a wrong password. */
    private Verdict bindAndRead(Session session, DN dn, byte[] password)
            throws LDAPException, InvalidUserException {
        if (!session.bindAsUser(dn, password)) {
            return WRONG;
        }
        Entry entry = session.read(dn, identities.attributes());
        if (entry == null) {
            return deny("the user may not read its own entry in the directory");
        }
        return accept(session, entry, identities.principal(entry));
    }

    private Verdict accept(Session session, Entry entry, Principal user)
            throws LDAPException, InvalidUserException {
        Set<String> groups = identities.groups(session, entry, user.name());
        return Verdict.accept(new Admission(user, Admission.UNLIMITED, groups));
    }

    private @Nullable Entry find(Session session, String name)
            throws LDAPException, InvalidUserException {
        session.bindAsReader();
        return users.find(session, name, identities.attributes());
    }

    private static Verdict deny(String why) {
        return Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, why));
    }

    @Override
    public boolean canLookUpGroups() {
        return directBind == null;
    }

    @Override
    public @Nullable Set<String> groups(Principal user) throws IOException {
        return directory
                .run(session -> Optional.ofNullable(currentGroups(session, user)))
                .orElse(null);
    }

    private @Nullable Set<String> currentGroups(Session session, Principal user)
            throws LDAPException {
        try {
            Entry entry = find(session, user.name());
            return entry != null && identities.principal(entry).equals(user)
                    ? identities.groups(session, entry, user.name())
                    : null;
        } catch (InvalidUserException e) {
            LOG.warn("User '{}' loses its rights: {}", user.name(), e.getMessage());
            return null;
        }
    }

    @Override
    public void close() {
        directory.close();
    }
}
