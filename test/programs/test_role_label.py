import contextlib
import io
import unittest
from unittest import mock

from cdk8s_patterns.engine.member import role_label


class RemoveRoleLabel(unittest.TestCase):
    def release(self, answer):
        with mock.patch.object(role_label.kube_api, 'call', side_effect=[answer]) as call, contextlib.redirect_stdout(io.StringIO()) as printed:
            role_label.release('ns', 'orders-0')
        return call.call_args[0], printed.getvalue()

    def test_a_release_removes_the_label_of_the_pod(self):
        self.assertEqual(('PATCH', '/api/v1/namespaces/ns/pods/orders-0', {'metadata': {'labels': {'role': None}}}), self.release({})[0][:3])

    def test_a_release_logs_a_message_if_the_api_server_is_unavailable(self):
        self.assertIn('keeps its label', self.release(OSError('no route'))[1])


if __name__ == '__main__':
    unittest.main()
