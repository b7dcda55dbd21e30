/** Real nodes in processes of their own, which are really killed, frozen and restarted, and whose disks really fill. */
package dev.banyan.dist.processes;
