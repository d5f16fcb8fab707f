/**
 * Vote requests and the delivery of applied decisions to participants. This package decides no outcomes. Scheduling is
 * pure ({@code DeliveryPlan}), threads are in {@code Dispatcher}, and HTTP is in {@code dispatch.http}.
 */
@NullMarked
package dev.concordat.coordinator.dispatch;

import org.jspecify.annotations.NullMarked;
