// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The consent that a request gives to a {@link Loss}. Every guarded route reads it from the same
 * members of its body, and answers with the same member {@code loss}.
 *
 * <p>A request with {@code preview} changes nothing, and is answered with the loss and its bounds.
 * A confirmation repeats the request with these {@code bounds}; an empty list accepts no loss. The
 * owner of the state applies them in the step in which it acts, in one of two ways. A request that
 * takes a part of something takes only what lies within the bounds. One that is all or nothing
 * passes its present loss to {@link #admit}. Either way, a late or repeated confirmation discards
 * nothing that its preview did not show. Bounds also limit a request that has {@code force}.
 *
 * <p>The members are in the body, because a broker that does not know them refuses such a request.
 * It could ignore a query parameter, and execute a preview.
 *
 * @param bounds null unless the request is a confirmation
 */
public record Guard(boolean isPreview, @Nullable List<String> bounds, boolean isForced) {
    private static final Pattern MARK = Pattern.compile("([0-9a-f-]{36}):([0-9]{1,18})");

    /** Handles a deletion, or its preview. */
    @FunctionalInterface
    public interface Deletion {
        /** Returns the {@linkplain #answer answer}. */
        Object run(AdminCall call, Guard guard);
    }

    /**
     * Adds the two routes of a deletion: {@code DELETE PATH}, and {@code POST PATH/delete}, whose
     * body can preview or confirm it.
     */
    public static void addDeletion(
            AdminRouter router, String path, Right right, Deletion deletion) {
        router.route("DELETE", path, right, call -> deletion.run(call, ofQuery(call)));
        router.route("POST", path + "/delete", right, call -> deletion.run(call, ofBody(call)));
    }

    /** Returns the members of a guarded route's body: its own, and those of the guard. */
    public static String[] members(String... own) {
        return Stream.concat(Stream.of(own), Stream.of("preview", "bounds")).toArray(String[]::new);
    }

    /** Reads the consent. The route decides whether its body may have {@code force}. */
    public static Guard of(AdminCall.Body body) {
        return of(body, body.flag("preview"));
    }

    /** Like {@link #of(AdminCall.Body)}, for a route that has another way to ask for a preview. */
    public static Guard of(AdminCall.Body body, boolean preview) {
        if (preview && body.has("bounds")) {
            throw AdminCall.invalid("'bounds' confirm a preview, and cannot be part of one");
        }
        return new Guard(
                preview, body.has("bounds") ? body.texts("bounds") : null, body.flag("force"));
    }

    /** Reads the consent of a deletion whose body has no members of its own. */
    public static Guard ofBody(AdminCall call) {
        return of(call.optionalBody(members("force")));
    }

    /** Reads the consent of a {@code DELETE}, which has no body and so can only be forced. */
    public static Guard ofQuery(AdminCall call) {
        return new Guard(false, null, call.anyQuery().flag("force"));
    }

    /** Returns true if the request confirms a preview. */
    public boolean isConfirmation() {
        return bounds != null;
    }

    /** Returns the parts of a bound, or refuses the request if it does not have the given form. */
    public static Matcher parse(Pattern form, String bound) {
        Matcher parts = form.matcher(bound);
        if (!parts.matches()) {
            throw AdminCall.invalid("'bounds' must be those of a preview, unchanged");
        }
        return parts;
    }

    /**
     * Refuses a confirmation unless its bounds cover each {@linkplain Loss#mark mark} of a loss.
     * Does not block.
     */
    public void admit(Loss loss) {
        if (bounds == null) {
            return;
        }
        Map<String, Long> accepted = extents(bounds);
        for (String bound : loss.bounds()) {
            Matcher mark = parse(MARK, bound);
            if (Long.parseLong(mark.group(2)) > accepted.getOrDefault(mark.group(1), -1L)) {
                throw bounds.isEmpty() ? unconfirmed(loss) : outdated(describe(loss));
            }
        }
    }

    /**
     * Returns the extent that the request accepts for each subject of a {@linkplain Loss#mark
     * mark}. It is -1 for a subject that the preview did not show, and unlimited unless the request
     * is a confirmation.
     */
    public ToLongFunction<String> limits() {
        if (bounds == null) {
            return _ -> Long.MAX_VALUE;
        }
        Map<String, Long> accepted = extents(bounds);
        return subject -> accepted.getOrDefault(Loss.digest(subject), -1L);
    }

    private static Map<String, Long> extents(List<String> marks) {
        Map<String, Long> extents = new HashMap<>();
        for (String bound : marks) {
            Matcher mark = parse(MARK, bound);
            extents.put(mark.group(1), Long.valueOf(mark.group(2)));
        }
        return extents;
    }

    /**
     * Answers a request that is all or nothing. Unless it is a preview, {@linkplain #admit admits}
     * the loss and runs the action.
     */
    public Object perform(Object own, Loss loss, Runnable action) {
        if (!isPreview) {
            admit(loss);
            action.run();
        }
        return answer(own, loss);
    }

    /**
     * Like {@link #admit}, for a change whose purpose is not to discard. If it discards something
     * at once, it needs a confirmation or force.
     */
    public void admitSideEffect(Loss loss) {
        if (bounds == null && !isForced && loss.count() > 0) {
            throw unconfirmed(loss);
        }
        admit(loss);
    }

    private static RefusedException unconfirmed(Loss loss) {
        return new RefusedException(
                Reason.IN_USE,
                describe(loss) + ". Nothing was changed; confirm a preview, or force the request");
    }

    /** Returns the refusal of a confirmation that would discard more than its preview showed. */
    public static RefusedException outdated(String change) {
        return new RefusedException(
                Reason.IN_USE, change + ". The preview did not show that; preview again");
    }

    private static String describe(Loss loss) {
        String findings = String.join("; ", loss.findings());
        return loss.atRisk() == 0
                ? findings
                : "the change can lose messages: up to %d of %d at once (%s)"
                        .formatted(loss.count(), loss.atRisk(), findings);
    }

    /** Returns a route's own answer together with the loss. Only a preview gets the bounds. */
    public Object answer(Object own, Loss loss) {
        ObjectNode answer = AdminJson.MAPPER.valueToTree(own);
        ObjectNode member = AdminJson.MAPPER.valueToTree(loss);
        if (!isPreview) {
            member.remove("bounds");
        }
        return answer.set("loss", member);
    }
}
