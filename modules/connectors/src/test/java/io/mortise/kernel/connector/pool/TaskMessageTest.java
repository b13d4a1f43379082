// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Nodes of two releases exchange these texts, so a released line never changes. */
final class TaskMessageTest {
    private static final List<String> STORED =
            """
            {'type':'Check','connector':'c','pluginSettings':{'k':'ab'}}
            {'type':'Start','connector':'c','tasks':[0,2],'count':4}
            {'type':'Stop','connector':'c'}
            {'type':'ReplayLetters','connector':'c'}
            {'type':'Join'}
            {'type':'Report','tasks':[{'task':0,'node':null,'state':'RUNNING','attempts':1,'lastError':'e','written':2,'rejected':3,'counters':{'n':4},'lastRejected':['r'],'lag':[{'topic':'t','partition':0,'position':5,'lag':6}]}],'warnings':['w'],'estimates':true,'holds':[{'topic':'ID','partition':0,'offset':5}]}
            {'type':'Renew'}
            {'type':'Sync'}
            {'type':'GetEpoch','name':'c/topics'}
            {'type':'GetBrokerId'}
            {'type':'ReadPositions','name':'c'}
            {'type':'ReadSettled','epoch':1}
            {'type':'WritePositions','name':'c','epoch':1,'changes':{'a':'1','b':null}}
            {'type':'OpenChunks','epoch':1}
            {'type':'ReadChunk','number':2}
            {'type':'WriteChunk','number':2}
            {'type':'DeleteChunks','from':1,'to':2,'outside':true}
            {'type':'CreateTopic','name':'t','partitions':-1,'configs':{'k':'v'},'creation':'FOR_COPY'}
            {'type':'AddBatch','write':1,'topic':'ID','partition':0,'retained':[{'address':'t/a','payload':'AQ==','headers':[{'name':'h','value':'Ag=='}]}]}
            {'type':'Commit','write':1,'batches':2,'producer':3,'epoch':4,'counted':true,'positions':{'a':null}}
            {'type':'AppendJournal','name':'history'}
            {'type':'ReadJournal','name':'history','offset':1}
            {'type':'Discard','write':1}
            {'type':'CloseProducer','producer':3}
            """
                    .replace('\'', '"')
                    .replace("ID", new UUID(1, 2).toString())
                    .lines()
                    .toList();

    private static TaskMessage parse(String json) {
        return new TaskFrame(0, Unpooled.copiedBuffer(json, UTF_8), Unpooled.EMPTY_BUFFER)
                .value(TaskMessage.class);
    }

    @Test
    void everyMessageKeepsItsText() {
        assertThat(STORED)
                .map(it -> TaskFrame.of(0, parse(it)).json().toString(UTF_8))
                .isEqualTo(STORED);
        assertThat(STORED)
                .<Class<?>>map(it -> parse(it).getClass())
                .containsExactlyInAnyOrder(TaskMessage.class.getPermittedSubclasses());
    }

    @Test
    void aKeyOfTheStateMayBeLongAndHaveAnyCharacters() {
        String key = "\0é😀\"".repeat(50_000);
        var message = new TaskMessage.WritePositions("c", 1, Map.of(key, key));

        TaskFrame frame = TaskFrame.read(TaskFrame.of(7, message).encode());

        assertThat(frame.value(TaskMessage.class)).isEqualTo(message);
    }
}
