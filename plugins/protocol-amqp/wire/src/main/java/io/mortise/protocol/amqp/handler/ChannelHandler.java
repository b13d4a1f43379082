// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.AccessRequest;
import io.mortise.protocol.amqp.codec.method.AccessRequestOk;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicCancel;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.BasicNack;
import io.mortise.protocol.amqp.codec.method.BasicQos;
import io.mortise.protocol.amqp.codec.method.BasicRecover;
import io.mortise.protocol.amqp.codec.method.BasicRecoverAsync;
import io.mortise.protocol.amqp.codec.method.BasicReject;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.ChannelCloseOk;
import io.mortise.protocol.amqp.codec.method.ChannelFlow;
import io.mortise.protocol.amqp.codec.method.ChannelFlowOk;
import io.mortise.protocol.amqp.codec.method.ChannelOpen;
import io.mortise.protocol.amqp.codec.method.ChannelOpenOk;
import io.mortise.protocol.amqp.codec.method.ConfirmSelect;
import io.mortise.protocol.amqp.codec.method.ExchangeBind;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.codec.method.ExchangeDelete;
import io.mortise.protocol.amqp.codec.method.ExchangeUnbind;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueBind;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.codec.method.QueueDelete;
import io.mortise.protocol.amqp.codec.method.QueuePurge;
import io.mortise.protocol.amqp.codec.method.QueueUnbind;
import io.mortise.protocol.amqp.codec.method.TxCommit;
import io.mortise.protocol.amqp.codec.method.TxRollback;
import io.mortise.protocol.amqp.codec.method.TxSelect;
import io.mortise.protocol.amqp.session.ClientChannel;

/**
 * Dispatches the methods of an AMQP channel to their handlers, and handles the methods of class
 * channel itself.
 */
final class ChannelHandler {
    private final ExchangeHandler exchanges;
    private final QueueHandler queues;
    private final ConsumeHandler consumers;
    private final TransactionHandler transactions;
    private final SettleHandler settlements = new SettleHandler();

    ChannelHandler(
            ExchangeHandler exchanges,
            QueueHandler queues,
            ConsumeHandler consumers,
            TransactionHandler transactions) {
        this.exchanges = exchanges;
        this.queues = queues;
        this.consumers = consumers;
        this.transactions = transactions;
    }

    /** Checks that the channel was opened with channel.open. */
    void checkOpen(ClientChannel channel) {
        if (channel.state() != ClientChannel.State.OPEN) {
            throw new AmqpException(ReplyCode.CHANNEL_ERROR, "expected 'channel.open'");
        }
    }

    void onMethod(ClientChannel channel, Method method) {
        if (method instanceof ChannelOpen) {
            onOpen(channel);
            return;
        }
        checkOpen(channel);
        switch (method.code()) { // cheaper than a switch over so many types
            case BasicAck.CODE -> settlements.onAck(channel, (BasicAck) method);
            case BasicNack.CODE -> settlements.onNack(channel, (BasicNack) method);
            case BasicReject.CODE -> settlements.onReject(channel, (BasicReject) method);
            case BasicRecover.CODE -> settlements.onRecover(channel, (BasicRecover) method);
            case BasicRecoverAsync.CODE ->
                    settlements.onRecover(channel, (BasicRecoverAsync) method);
            case BasicGet.CODE -> consumers.onGet(channel, (BasicGet) method);
            case BasicConsume.CODE -> consumers.onConsume(channel, (BasicConsume) method);
            case BasicCancel.CODE -> consumers.onCancel(channel, (BasicCancel) method);
            case BasicQos.CODE -> consumers.onQos(channel, (BasicQos) method);
            case QueueDeclare.CODE -> queues.onDeclare(channel, (QueueDeclare) method);
            case QueueBind.CODE -> queues.onBind(channel, (QueueBind) method);
            case QueueUnbind.CODE -> queues.onUnbind(channel, (QueueUnbind) method);
            case QueuePurge.CODE -> queues.onPurge(channel, (QueuePurge) method);
            case QueueDelete.CODE -> queues.onDelete(channel, (QueueDelete) method);
            case ExchangeDeclare.CODE -> exchanges.onDeclare(channel, (ExchangeDeclare) method);
            case ExchangeDelete.CODE -> exchanges.onDelete(channel, (ExchangeDelete) method);
            case ExchangeBind.CODE -> exchanges.onBind(channel, (ExchangeBind) method);
            case ExchangeUnbind.CODE -> exchanges.onUnbind(channel, (ExchangeUnbind) method);
            case ConfirmSelect.CODE ->
                    transactions.onConfirmSelect(channel, (ConfirmSelect) method);
            case TxSelect.CODE -> transactions.onSelect(channel);
            case TxCommit.CODE -> transactions.onCommit(channel, (TxCommit) method);
            case TxRollback.CODE -> transactions.onRollback(channel);
            case ChannelFlow.CODE -> onFlow(channel, (ChannelFlow) method);
            case ChannelClose.CODE -> onClose(channel);
            case AccessRequest.CODE -> channel.send(new AccessRequestOk(1)); // obsolete method
            default -> throw new AmqpException(ReplyCode.COMMAND_INVALID, "unimplemented method");
        }
    }

    private static void onOpen(ClientChannel channel) {
        if (channel.state() != ClientChannel.State.NEW) {
            throw new AmqpException(ReplyCode.CHANNEL_ERROR, "second 'channel.open' seen");
        }
        channel.open();
        channel.send(new ChannelOpenOk(LongString.of("")));
    }

    private static void onClose(ClientChannel channel) {
        channel.send(new ChannelCloseOk());
        channel.closed();
    }

    private static void onFlow(ClientChannel channel, ChannelFlow method) {
        if (!method.active()) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "active=false");
        }
        channel.send(new ChannelFlowOk(true));
    }
}
