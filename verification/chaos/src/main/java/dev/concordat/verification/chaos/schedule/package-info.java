/** Fault schedules, generated from a seed alone. Pure: the package uses no clock, process or machine state. */
@NullMarked
package dev.concordat.verification.chaos.schedule;

import org.jspecify.annotations.NullMarked;
