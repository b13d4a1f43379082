// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.security.Principal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

class TopicRulesTest {
    private static final InetSocketAddress REMOTE =
            new InetSocketAddress(InetAddress.ofLiteral("::1"), 4711);
    private static final Client DEVICE = client("d1");
    private static final TopicRewriter REWRITER =
            rewriter(
                    """
                    all       a/#       ^a/(.+)$          first/$1
                    all       a/b/+     ^a/b/(\\d+)$      second/$1
                    all       first/#   ^first/(.+)$      again/$1

                    publish   p/+       ^p/(.+)$          ${username}/${clientid}/$1
                    subscribe s/#       ^s/(.+)$          $1/tail
                    all       part/#    (\\d)(x)?         n/$2$10
                    all       +/any     ^(.+)/any$        any/$1
                    publish   late/#    ^late/(.+)$       $delayed/5/$1
                    subscribe jobs/#    ^(.+)$            $share/g/$1
                    all       strip/#   ^strip/?(.*)$     $1
                    all       $old/#    ^(.+)/x$          $1/y
                    all       "a b/#"   "^a b/(.+)$"      "c d/$1"
                    publish   twice/#   ^(.+)$            $1$1
                    """);

    @ParameterizedTest
    @CsvSource({
        "a/c, first/c, first/c",
        "a/b/1, second/1, second/1",
        "a/b/c, a/b/c, a/b/c",
        "a/b/1/2, first/b/1/2, first/b/1/2",
        "a, a, a",
        "ab/c, ab/c, ab/c",
        "a/Grüße, first/Grüße, first/Grüße",
        "p/t, ann/d1/t, p/t",
        "s/t, s/t, t/tail",
        "part/a7b, n/70, n/70",
        "x/any, any/x, any/x",
        "$x/any, $x/any, $x/any",
        "late/a, $delayed/5/a, late/a",
        "jobs/a, jobs/a, $share/g/jobs/a",
        "$old/x, $old/y, $old/y",
        "a b/e, c d/e, c d/e",
        "$delayed/9/a/c, $delayed/9/first/c, $delayed/9/a/c",
        "$delayed/9/, $delayed/9/, $delayed/9/"
    })
    void theLastRuleWhoseFilterMatchesDecides(String topic, String published, String subscribed)
            throws RuleException {
        assertThat(REWRITER.topic(Address.of(topic), DEVICE)).hasToString(published);
        assertThat(REWRITER.filter(topic, DEVICE)).isEqualTo(subscribed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$share/g/", "$queue/", "$exclusive/", "$replay/15m/"})
    void aFilterKeepsItsPrefixAndWildcards(String prefix) throws RuleException {
        assertThat(REWRITER.filter(prefix + "a/+/#", DEVICE)).isEqualTo(prefix + "first/+/#");
        assertThat(REWRITER.filter(prefix + "#", DEVICE)).isEqualTo(prefix + "#");
        assertThat(REWRITER.filter(prefix, DEVICE)).isEqualTo(prefix);
    }

    @ParameterizedTest
    @CsvSource({
        "s/#, not a valid topic filter",
        "$share/h/jobs/a, not a valid topic filter",
        "strip, empty",
        "strip/$SYS/#, begin with $",
        "strip/$share/g/a, begin with $"
    })
    void anInvalidResultIsRefused(String filter, String cause) {
        assertThatThrownBy(() -> REWRITER.filter(filter, DEVICE))
                .isInstanceOf(RuleException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void aResultThatIsTooLongIsRefused() {
        assertThatThrownBy(() -> REWRITER.topic(Address.of("twice/" + "ü".repeat(17_000)), DEVICE))
                .hasMessage("topicRewrite rule 13: the result is empty or longer than 65535 bytes");
    }

    @Test
    void aClientCannotLeaveItsLevel() throws RuleException {
        Address topic = Address.of("p/t");
        AutoSubscription subscription = subscription("${clientid}/${username}/#");
        for (String name : new String[] {"a/b", "+", "#", "x".repeat(1_025)}) {
            Client user = new Client("d1", new Principal(TenantId.DEFAULT, name, false), REMOTE);
            for (Client client : new Client[] {client(name), user}) {
                assertThatThrownBy(() -> REWRITER.topic(topic, client))
                        .isInstanceOf(RuleException.class);
                assertThatThrownBy(() -> subscription.of(client)).isInstanceOf(RuleException.class);
            }
        }
        assertThatThrownBy(() -> subscription.of(client("$SYS")))
                .hasMessageContaining("begin with $");
        assertThatThrownBy(
                        () -> REWRITER.topic(topic, new Client("d1", Principal.ANONYMOUS, REMOTE)))
                .hasMessageContaining("no user name");
        assertThat(REWRITER.topic(topic, client("$1${username}")))
                .hasToString("ann/$1${username}/t");
    }

    @ParameterizedTest
    @CsvSource({"^(.*a){20}$, 40", "^(.*a){20}$, 60000", "^(a|b)*$, 60000"})
    void aSearchThatBacktracksOrRecursesTooMuchIsRefused(String expression, int length) {
        TopicRewriter slow = rewriter("all # " + expression + " x");
        assertThatThrownBy(() -> slow.topic(Address.of("a".repeat(length) + "!"), DEVICE))
                .hasMessageContaining("too many steps");
    }

    @Test
    void anAutomaticSubscriptionHasPlaceholdersAndOptions() throws RuleException {
        assertThat(subscription("c/${clientid}/${username}/${host}/${port}").of(DEVICE))
                .isEqualTo(new Subscription("c/d1/ann/::1/4711", 0));
        assertThat(subscription("\"a, b/#\" rh=2 qos=1 rap=1 nl=1").of(DEVICE))
                .isEqualTo(new Subscription("a, b/#", Subscription.options(1, true, true, 2)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "all a/# ^a$; expected ACTION",
                "both a a b; action",
                "all a/#/b a b; filter",
                "all $share/g/a a b; prefix",
                "all a/${clientid} a b; placeholders",
                "all a ( b; expression is invalid",
                "all a (a) $2; no group $2",
                "all a (a) $0; no group $0",
                "all a a ${host}; not a placeholder",
                "all a a ${clientid; not a placeholder",
                "all a a b/+; without wildcards",
                "publish a a $share/g/b; prefix",
                "subscribe a a b/#/c; not a valid topic filter",
                "all \"a a b; not closed"
            })
    void anInvalidRewriteRuleIsNamed(String line, String cause) {
        assertThatThrownBy(() -> rewriter("all a a b\n" + line))
                .hasMessageContainingAll("topicRewrite rule 2", line, cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/#/b",
                "a qos=3",
                "a nl=2",
                "a qos=1 qos=2",
                "a b",
                "a,b",
                "a/$1",
                "$queue/a nl=1",
                "\"\""
            })
    void anInvalidAutomaticSubscriptionIsNamed(String line) {
        assertThatThrownBy(() -> subscription(line))
                .hasMessageContainingAll("autoSubscribe rule 1", line);
    }

    @Test
    void theNumberOfRulesIsLimited() {
        assertThat(rules("all a a b\n".repeat(100), "a\n".repeat(20)).autoSubscriptions())
                .hasSize(20);
        assertThatThrownBy(() -> rewriter("all a a b\n".repeat(101)))
                .hasMessageContaining("at most 100");
        assertThatThrownBy(() -> subscription("a\n".repeat(21))).hasMessageContaining("at most 20");
    }

    private static Client client(String clientId) {
        return new Client(clientId, new Principal(TenantId.DEFAULT, "ann", false), REMOTE);
    }

    private static TopicRewriter rewriter(String lines) {
        return rules(lines, "").rewriter();
    }

    private static AutoSubscription subscription(String line) {
        return rules("", line).autoSubscriptions().getFirst();
    }

    private static TopicRules rules(String rewrite, String subscribe) {
        return TopicRules.from(
                new PluginConfig(Map.of("topicRewrite", rewrite, "autoSubscribe", subscribe)));
    }
}
