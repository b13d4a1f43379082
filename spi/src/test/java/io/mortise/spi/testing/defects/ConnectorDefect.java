// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

/** A deliberate connector defect, with the name of the kit's test that must detect it. */
enum ConnectorDefect {
    NONE(""),
    SHOWS_ITS_PASSWORD("describesItselfAndItsSettings"),
    FAILS_TO_VALIDATE("answersOddSettingsWithFaults"),
    NAMES_ITS_PASSWORD("keepsSecretsOutOfMessages"),
    LOGS_ITS_PASSWORD("keepsSecretsOutOfMessages"),
    REACHES_WHAT_IS_AWAY("saysWhetherItReachesTheOtherSystem"),
    LEAVES_A_THREAD("leavesNoThreadDriverOrBean"),
    LEAVES_A_BEAN("leavesNoThreadDriverOrBean"),
    GIVES_UP("goesOnWhenTheOtherSystemIsBack"),
    FORGETS_POSITIONS("goesOnWhereItWas"),

    IGNORES_EPOCHS("refusesAnEarlierTask"),
    IGNORES_LOST_COMMITS("rewritesACommitThatTheTargetLost"),
    MOVES_NOTHING("movesPositionsThatItKeeps"),
    DROPS_WHAT_IS_BEFORE("stopsAtARecordThatDoesNotFit"),
    HIDES_REJECTIONS("goesOnBehindARecordThatDoesNotFit"),
    PASSES_WHAT_NOBODY_KEEPS("doesNotPassARecordThatNobodyCouldKeep"),
    FAILS_AT_TOMBSTONES("anyRecordIsCarriedOrRejected"),
    GATHERS_WITHOUT_END("holdsTheBrokerBack"),
    IS_SAFE_TOO_EARLY("keepsItsGuaranteeWhenABrokerDies"),

    CONSUMES_WHEN_POLLED("keepsItsGuaranteeWhenABrokerDies"),
    REORDERS("bringsRecordsInTheirOrder"),
    ANSWERS_ALL_AT_ONCE("bringsMuchInParts");

    private final String test;

    ConnectorDefect(String test) {
        this.test = test;
    }

    String test() {
        return test;
    }

    boolean ofSinks() {
        return ordinal() < CONSUMES_WHEN_POLLED.ordinal();
    }

    boolean ofSources() {
        return ordinal() < IGNORES_EPOCHS.ordinal() || !ofSinks();
    }
}
