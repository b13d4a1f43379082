// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups of all users: an index of the definitions in the metadata, and the commands that
 * change them. Groups belong to the user rather than to a login, and are replicated, because a new
 * active node authorizes wills and the clients of broker nodes without a login. Thread-safe.
 */
public final class Memberships {
    /** The maximum number of one tenant's memberships that come from logins. */
    static final int MAX_EXTERNAL = 100_000;

    /** A membership in the index. */
    private static final class Entry {
        final Membership membership;
        final int length;
        volatile boolean used;

        Entry(Membership membership, int length) {
            this.membership = membership;
            this.length = length;
        }
    }

    private record Write(Principal user, Membership membership) {}

    private final Metadata metadata;
    private final MembershipLimits limits;
    private final Map<Principal, Entry> index = new ConcurrentHashMap<>();
    private final Map<Write, CompletableFuture<Void>> writes = new ConcurrentHashMap<>();

    Memberships(Metadata metadata, int maxExternal) {
        this.metadata = metadata;
        this.limits = new MembershipLimits(maxExternal);
    }

    /** Returns the sorted groups of a user. */
    public List<String> groups(Principal user) {
        Membership found = find(user);
        return found == null ? List.of() : found.groups();
    }

    @Nullable Membership find(Principal user) {
        Entry entry = index.isEmpty() ? null : index.get(user);
        return entry == null ? null : entry.membership;
    }

    /** Like {@link #find}, and marks the membership for {@link #eachExternal}. */
    @Nullable Membership use(Principal user) {
        Entry entry = index.isEmpty() ? null : index.get(user); // Saves the hash of each request.
        if (entry == null) {
            return null;
        }
        if (!entry.used) {
            entry.used = true;
        }
        return entry.membership;
    }

    /** Receives the memberships that come from logins. */
    interface Visitor {
        /**
         * Called for one user.
         *
         * @param used whether an authorization has read the membership since the last visit
         */
        void visit(Principal user, Membership membership, boolean used);
    }

    void eachExternal(Visitor visitor) {
        index.forEach(
                (user, entry) -> {
                    if (entry.membership.isExternal()) {
                        boolean used = entry.used;
                        entry.used = false;
                        visitor.visit(user, entry.membership, used);
                    }
                });
    }

    /** Returns true below half of the limits. The rest is for logins that need a membership. */
    boolean hasSpareRoom() {
        return limits.hasSpareRoom();
    }

    int externalCount() {
        return limits.users();
    }

    /**
     * Validates the groups for a stored user.
     *
     * @throws RefusedException if {@link #assign} would refuse them for every user
     */
    public Set<String> check(Collection<String> groups) {
        try {
            return GroupNames.copyOf(groups);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Reason.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    /** Replaces the groups of a stored user. */
    public CompletionStage<Void> assign(Principal user, Collection<String> groups) {
        return metadata.change(assigning(user, groups));
    }

    /** Returns the decision of {@link #assign}. */
    Metadata.Decision<Void> assigning(Principal user, Collection<String> groups) {
        return image -> {
            Membership wanted = Membership.of(check(groups), Membership.STORED);
            if (!isStored(image, user)) {
                throw new RefusedException(
                        Reason.UNKNOWN_RESOURCE, "there is no user '" + user.name() + "'");
            }
            return Change.of(
                    groups.isEmpty()
                            ? Membership.removal(image, user)
                            : records(image, user, wanted));
        };
    }

    /**
     * Returns the membership that must be stored before a login completes, or null if the user
     * needs none.
     *
     * @param evenIfEmpty whether the active node must learn of the login although the user has no
     *     groups, in order to poll its source or to unblock it
     */
    @Nullable Membership required(Admission admission, String source, boolean evenIfEmpty) {
        Principal user = admission.principal();
        boolean needed = !admission.groups().isEmpty() || index.containsKey(user) || evenIfEmpty;
        return needed && !user.anonymous() && !isStored(metadata.image(), user)
                ? Membership.of(admission.groups(), source)
                : null;
    }

    /** Stores the membership of a login. Concurrent equal calls share one command. */
    CompletionStage<Void> store(Principal user, Membership membership) {
        var write = new Write(user, membership);
        var done = new CompletableFuture<Void>();
        CompletableFuture<Void> running = writes.putIfAbsent(write, done);
        if (running != null) {
            return running;
        }
        var _ =
                metadata.<Void>change(image -> Change.of(ofLogin(image, user, membership)))
                        .whenComplete(
                                (_, failure) -> {
                                    writes.remove(write);
                                    if (failure == null) {
                                        done.complete(null);
                                    } else {
                                        done.completeExceptionally(failure);
                                    }
                                });
        return done;
    }

    private List<MetadataRecord> ofLogin(
            MetadataImage image, Principal user, Membership membership) {
        // The index lacks the other commands of this batch, so a batch can exceed the limit.
        if (Membership.find(image, user) == null) {
            limits.requireRoom(user.tenant());
        }
        return isStored(image, user) ? List.of() : records(image, user, membership);
    }

    /**
     * Replaces a membership unless it has changed meanwhile.
     *
     * @param next null to remove it
     */
    CompletionStage<Void> replace(Principal user, Membership expected, @Nullable Membership next) {
        return metadata.change(
                image -> {
                    if (!expected.equals(Membership.find(image, user))) {
                        return Change.of(List.of());
                    }
                    return Change.of(
                            next == null
                                    ? Membership.removal(image, user)
                                    : records(image, user, next));
                });
    }

    private static List<MetadataRecord> records(
            MetadataImage image, Principal user, Membership wanted) {
        return wanted.equals(Membership.find(image, user)) ? List.of() : List.of(wanted.put(user));
    }

    private static boolean isStored(MetadataImage image, Principal user) {
        return image.users().find(new UserKey(user.tenant(), user.name())) != null;
    }

    /**
     * Applies committed records. Called on the metadata thread.
     *
     * @param revoked receives the users who must log in again
     * @return true if any membership has changed
     */
    boolean apply(List<MetadataRecord> records, Set<Principal> revoked) {
        boolean changed = false;
        for (MetadataRecord record : records) {
            if (record instanceof DefinitionPut put && put.plugin().equals(Membership.OWNER)) {
                Principal user = Membership.user(put.name());
                int length = put.name().length() + put.text().length();
                var entry = new Entry(Membership.parse(put.text()), length);
                count(user, index.put(user, entry), -1);
                count(user, entry, 1);
                if (entry.membership.revoked()) {
                    revoked.add(user);
                }
                changed = true;
            } else if (record instanceof DefinitionRemoved removed
                    && removed.plugin().equals(Membership.OWNER)) {
                Principal user = Membership.user(removed.name());
                Entry entry = index.remove(user);
                count(user, entry, -1);
                // A connection that stayed open would escape the denials of its groups.
                if (entry != null && entry.membership.isExternal()) {
                    revoked.add(user);
                }
                changed = true;
            }
        }
        return changed;
    }

    private void count(Principal user, @Nullable Entry entry, int sign) {
        if (entry != null && entry.membership.isExternal()) {
            limits.add(user.tenant(), sign, (long) sign * entry.length);
        }
    }
}
