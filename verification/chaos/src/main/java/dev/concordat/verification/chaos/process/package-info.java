/** The sample's processes on their hosts, and the classes that supervise, pause and kill them. */
@NullMarked
package dev.concordat.verification.chaos.process;

import org.jspecify.annotations.NullMarked;
