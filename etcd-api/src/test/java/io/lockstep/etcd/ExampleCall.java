package io.lockstep.etcd;

import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Permission;
import io.lockstep.kv.command.Verb;
import java.util.ArrayList;
import java.util.List;

/** A call of etcd's JSON gateway, its status with sufficient permissions, and these permissions. */
public record ExampleCall(String name, String message, int status, List<Permission> needs) {
  /**
   * One line per call: its name, its message, its status with sufficient permissions, and the
   * permissions it needs. The calls use the key {@code a}, which does not exist during the proclaim
   * call. Lease 7 belongs to another user.
   */
  private static final List<String> CALLS =
      List.of(
          "kv/range | {'key':'YQ=='} | 200 | key read",
          "kv/put | {'key':'YQ==','value':'MQ==','prev_kv':true} | 200 | key read, key write",
          "kv/put | {'key':'YQ==','value':'MQ==','lease':7} | 200 | key write, lease admin",
          "kv/deleterange | {'key':'YQ==','prev_kv':true} | 200 | key read, key write",
          "kv/txn | {'compare':[{'key':'YQ==','target':'VALUE','value':'MQ=='}],"
              + "'failure':[{'request_put':{'key':'YQ=='}}]} | 200 | key read, key write",
          "kv/compaction | {'revision':1} | 200 | cluster admin",
          "lease/grant | {'TTL':60} | 200 | lease write",
          "kv/lease/grant | {'TTL':60} | 200 | lease write",
          "lease/revoke | {'ID':7} | 200 | lease admin",
          "kv/lease/revoke | {'ID':7} | 200 | lease admin",
          "lease/timetolive | {'ID':7} | 200 | lease read",
          "kv/lease/timetolive | {'ID':7} | 200 | lease read",
          "lease/leases | {} | 200 | lease read",
          "kv/lease/leases | {} | 200 | lease read",
          "lease/keepalive | {'ID':7} | 200 | lease admin",
          "kv/lease/keepalive | {'ID':7} | 200 | lease admin",
          "watch | {'create_request':{'key':'YQ=='}} | 200 | key read",
          "lock/lock | {'name':'YQ=='} | 200 | lease write, key read, key write",
          "lock/unlock | {'key':'YQ=='} | 200 | key write",
          "election/campaign | {'name':'Yg=='} | 200 | lease write, key read, key write",
          "election/proclaim | {'leader':{'key':'YQ=='}} | 400 | key read, key write",
          "election/resign | {'leader':{'key':'YQ=='}} | 200 | key read, key write",
          "election/leader | {'name':'Yg=='} | 200 | key read",
          "election/observe | {'name':'Yg=='} | 200 | key read",
          "maintenance/snapshot | {} | 200 | backup read",
          "cluster/member/list | {} | 200 | cluster read",
          "cluster/member/add | {'peerURLs':['http://a:1']} | 501 | cluster admin",
          "cluster/member/update | {'ID':5} | 404 | cluster admin",
          "cluster/member/remove | {'ID':5} | 404 | cluster admin",
          "cluster/member/promote | {'ID':5} | 404 | cluster admin",
          "maintenance/status | {} | 200 | cluster read",
          "maintenance/alarm | {} | 200 | cluster read",
          "maintenance/defragment | {} | 200 | cluster admin",
          "maintenance/hash | {} | 200 | cluster read",
          "maintenance/hashkv | {} | 200 | cluster read",
          "maintenance/transfer-leadership | {'targetID':5} | 412 | cluster write",
          "auth/user/list | {} | 200 | user read",
          "auth/user/get | {'name':'boss'} | 200 | user read",
          "auth/role/list | {} | 200 | user read",
          "auth/role/get | {'role':'root'} | 200 | user read",
          "auth/role/add | {'name':'new'} | 200 | user admin",
          "auth/role/grant | {'name':'new','perm':{'key':'YQ=='}} | 200 | user admin",
          "auth/user/add | {'name':'eve','password':'p'} | 200 | user admin",
          "auth/user/changepw | {'name':'eve','password':'q'} | 200 | user admin",
          "auth/user/grant | {'user':'eve','role':'new'} | 200 | user admin",
          "auth/user/revoke | {'name':'eve','role':'new'} | 200 | user admin",
          "auth/role/revoke | {'role':'new','key':'YQ=='} | 200 | user admin",
          "auth/role/delete | {'role':'new'} | 200 | user admin",
          "auth/user/delete | {'name':'eve'} | 200 | user admin",
          "auth/enable | {} | 412 | user admin",
          "auth/disable | {} | 200 | user admin",
          "auth/authenticate | {'name':'boss','password':'x'} | 400 | nothing",
          "auth/status | {} | 200 | nothing");

  /** At least one example of each call. */
  public static List<ExampleCall> all() {
    return CALLS.stream().map(ExampleCall::of).toList();
  }

  private static ExampleCall of(String line) {
    List<String> parts = List.of(line.split(" \\| ", -1));
    List<Permission> needs = new ArrayList<>();
    for (String need : parts.get(3).split(", ", -1)) {
      int space = need.indexOf(' ');
      if (space > 0) {
        needs.add(
            permission(ObjectKind.ofText(need.substring(0, space)), need.substring(space + 1)));
      }
    }
    return new ExampleCall(
        parts.get(0), parts.get(1).replace('\'', '"'), Integer.parseInt(parts.get(2)), needs);
  }

  static Permission permission(ObjectKind on, String verb) {
    Verb may = Verb.ofText(verb);
    return new Permission(
        on, Permission.ALL_NAMES, may == Verb.READ, may == Verb.WRITE, may == Verb.ADMIN);
  }
}
