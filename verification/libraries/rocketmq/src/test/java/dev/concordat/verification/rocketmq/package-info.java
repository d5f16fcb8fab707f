/** Tests of the outbox with RocketMQ. */
@NullMarked
package dev.concordat.verification.rocketmq;

import org.jspecify.annotations.NullMarked;
