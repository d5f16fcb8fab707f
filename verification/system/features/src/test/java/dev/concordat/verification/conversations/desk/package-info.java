/** The initiator of the clinic's transactions. It has its own package to keep it out of the clinic's component scan. */
@NullMarked
package dev.concordat.verification.conversations.desk;

import org.jspecify.annotations.NullMarked;
