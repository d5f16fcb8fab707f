/**
 * Types that the bank and transfer services share: money and problem details. Contains no persistence and no remote
 * calls.
 */
@NullMarked
package dev.concordat.sample;

import org.jspecify.annotations.NullMarked;
