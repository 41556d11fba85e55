import { call } from '../api.js';
import { gatewayKey, keyBytes, prefixEnd, showKey, toBase64 } from '../bytes.js';
import { Badge, Card, Empty, Field, Incomplete, Notice, ParamInput, Table, confirmChange } from '../components.js';
import { replaceParams } from '../route.js';
import { t } from '../text.js';
import { html, useState } from '../view.js';

const TYPES = { READ: () => t('read'), WRITE: () => t('write'), READWRITE: () => t('read and write') };

const nameField = () => html`<${Field} label=${t('Name')}><input name="name" required autocomplete="off" /><//>`;
const passwordField = () => html`<${Field} label=${t('Password')}>
  <input name="password" type="password" required autocomplete="new-password" />
<//>`;

/** A button that asks for a change. `label` is its whole name, for buttons with a short text. */
function ChangeButton({ label, children, ...change }) {
  return html`<button class=${label && 'quiet'} aria-label=${label} title=${label}
    onClick=${() => confirmChange({ submit: t('Apply'), ...change })}>${children}</button>`;
}

function RemoveButton({ title, action }) {
  return html`<${ChangeButton} label=${title} title=${title} submit=${t('Revoke')} isDangerous action=${action}
    body=${html`<p>${t('Clients that need this access will be denied.')}</p>`}>×<//>`;
}

function UserActions({ user: { name, hasPassword, roles }, allRoles }) {
  const others = [...new Set([...allRoles.map(role => role.name), 'root'])].filter(role => !roles.includes(role));
  const roleField = html`<${Field} label=${t('Role')}>
    <select name="role" required>${others.map(role => html`<option value=${role}>${role}</option>`)}</select>
  <//>`;
  return html`<div class="actions">
    <${ChangeButton} title=${t('Grant a role to {name}', { name })} body=${roleField}
      action=${({ role }) => call('auth/user/grant', { user: name, role })}>${t('Grant a role')}<//>
    ${hasPassword && html`<${ChangeButton} title=${t('Change the password of {name}', { name })} body=${passwordField()}
      action=${({ password }) => call('auth/user/changepw', { name, password })}>${t('Password')}<//>`}
    <${ChangeButton} title=${t('Delete the user {name}', { name })} submit=${t('Delete')} isDangerous
      body=${html`<p>${t('Clients that need this access will be denied.')}</p>`}
      action=${() => call('auth/user/delete', { name })}>${t('Delete')}<//>
  </div>`;
}

function Users({ data, canChange }) {
  const add = canChange && html`<${ChangeButton} title=${t('New user')} submit=${t('Create')} body=${[nameField(), passwordField()]}
    action=${fields => call('auth/user/add', fields)}>${t('New user')}<//>`;
  const roles = ({ name, roles }) => !roles.length ? html`<span class="muted">${t('none')}</span>` : html`<span class="tags">
    ${roles.map(role => html`<span>${role}${canChange && html`<${RemoveButton} title=${t('Revoke the role {role} from {name}', { role, name })}
      action=${() => call('auth/user/revoke', { name, role })} />`}</span>`)}
  </span>`;
  return html`<${Card} title=${t('Users')} actions=${add}>
    ${data.users.length ? html`<${Table} rows=${data.users} keyOf=${user => user.name} columns=${[
      [t('User'), user => html`<strong>${user.name}</strong>${!user.hasPassword && html`<small>${t('certificate only')}</small>`}`],
      [t('Roles'), roles],
      canChange && [t('Actions'), user => html`<${UserActions} user=${user} allRoles=${data.roles} />`],
    ]} />` : html`<${Empty} title=${t('There are no users')} command="etcdctl user add root" />`}
  <//>`;
}

function describeKeys({ key, rangeEnd, isPrefix }) {
  const names = { key: showKey(key), end: showKey(rangeEnd) };
  if (rangeEnd === '%00') return key === '' || key === '%00' ? t('all keys') : t('keys from {key} onward', names);
  if (isPrefix) return t('keys with prefix {key}', names);
  return rangeEnd ? t('keys from {key} up to {end}', names) : t('the key {key}', names);
}

function Permissions({ role, canChange }) {
  if (role.name === 'root') return t('everything');
  const hidden = role.permissionCount - role.permissions.length;
  return !role.permissionCount ? html`<span class="muted">${t('none')}</span>` : html`<ul>
    ${role.permissions.map(permission => html`<li>
      <${Badge} tone=${permission.type === 'READ' ? '' : 'accent'}>${TYPES[permission.type]()}<//> ${describeKeys(permission)}
      ${canChange && html`<${RemoveButton} title=${t('Revoke {keys} from {name}', { keys: describeKeys(permission), name: role.name })}
        action=${() => call('auth/role/revoke', { role: role.name, key: gatewayKey(permission.key), range_end: gatewayKey(permission.rangeEnd) })} />`}
    </li>`)}
    ${hidden > 0 && html`<li class="muted">${t('and {count} more', { count: hidden })}</li>`}
  </ul>`;
}

function RoleActions({ role: { name } }) {
  const fields = html`<${Field} label=${t('Access')}>
      <select name="permType">${Object.entries(TYPES).map(([type, text]) => html`<option value=${type}>${text()}</option>`)}</select>
    <//>
    <${Field} label=${t('Key')}><input name="key" required spellcheck=${false} /><//>
    <label><input type="checkbox" name="isPrefix" defaultChecked /> ${t('and all keys with this prefix')}</label>`;
  const grant = ({ permType, key, isPrefix }) => call('auth/role/grant', {
    name,
    perm: { permType, key: gatewayKey(key), range_end: isPrefix ? toBase64(prefixEnd(keyBytes(key))) : '' },
  });
  return html`<div class="actions">
    ${name !== 'root' && html`<${ChangeButton} title=${t('Grant a permission to {name}', { name })} body=${fields} action=${grant}>${t('Grant a permission')}<//>`}
    <${ChangeButton} title=${t('Delete the role {name}', { name })} submit=${t('Delete')} isDangerous
      body=${html`<p>${t('Clients that need this access will be denied.')}</p>`}
      action=${() => call('auth/role/delete', { role: name })}>${t('Delete')}<//>
  </div>`;
}

function Roles({ data, canChange }) {
  const add = canChange && html`<${ChangeButton} title=${t('New role')} submit=${t('Create')} body=${nameField()}
    action=${fields => call('auth/role/add', fields)}>${t('New role')}<//>`;
  return html`<${Card} title=${t('Roles')} actions=${add}>
    ${data.roles.length ? html`<${Table} rows=${data.roles} keyOf=${role => role.name} columns=${[
      [t('Role'), role => html`<strong>${role.name}</strong>`],
      [t('Permissions'), role => html`<${Permissions} role=${role} canChange=${canChange} />`],
      canChange && [t('Actions'), role => html`<${RoleActions} role=${role} />`],
    ]} />` : html`<${Empty} title=${t('There are no roles')}
      command="etcdctl role add app && etcdctl role grant-permission app readwrite --prefix app/" />`}
  <//>`;
}

function Check({ check, params, status }) {
  const [initial] = useState({ user: params.user ?? status.user, key: params.key });
  const ask = event => {
    event.preventDefault();
    replaceParams({ user: status.user, ...Object.fromEntries(new FormData(event.target)) });
  };
  const answer = (yes, no, roles) => html`<li>
    <${Badge} tone=${roles.length ? 'good' : 'bad'}>${roles.length ? yes : no}<//>
    ${' '}${roles.length ? t('through the role {roles}', { roles: roles.join(', ') }) : t('not granted by any role')}
  </li>`;
  return html`<${Card} title=${t('Check a user’s access to a key')}>
    <div class="card-body">
      <form class="actions" onSubmit=${ask}>
        <input name="user" required aria-label=${t('User')} placeholder=${t('User')} defaultValue=${initial.user} disabled=${!status.isRoot} />
        <input name="key" required aria-label=${t('Key')} placeholder=${t('Key')} defaultValue=${initial.key} spellcheck=${false} />
        <button>${t('Check')}</button>
      </form>
      <div role="status">
        ${check && (check.userExists
          ? html`<ul class="answers"><li><strong>${params.user}</strong> <span class="mono">${params.key}</span></li>${answer(t('may read'), t('may not read'), check.read)}${answer(t('may write'), t('may not write'), check.write)}</ul>`
          : t('There is no user {user}.', params))}
      </div>
    </div>
  <//>`;
}

export function AccessPage({ data, params, status, canChange }) {
  if (!data.isKnown) {
    return html`<section class="card">
      <${Empty} title=${t('No data for this point in time')} hint=${t('The history of members, users and roles begins when this member last started.')} />
    </section>`;
  }
  const mayChange = canChange && status.isRoot;
  return html`${!data.isEnabled && html`<${Notice} tone="warning">
      <p>${t('Authentication is disabled: anyone who can reach a member can read and change all data. To enable it:')}</p>
      <code class="command">etcdctl user add root && etcdctl auth enable</code>
    <//>`}
    ${!status.isRoot && html`<${Notice}>${t('You see your own user and roles. Viewing or changing others requires the root role.')}<//>`}
    <${Check} key="${status.user} ${params.user} ${params.key}" check=${data.check} params=${params} status=${status} />
    ${(data.isIncomplete || params.filter || data.users.length > 20) && html`<div class="actions"><${ParamInput} name="filter" label=${t('Filter by name')} /></div>`}
    <${Incomplete} when=${data.isIncomplete} />
    <${Users} data=${data} canChange=${mayChange} />
    <${Roles} data=${data} canChange=${mayChange} />`;
}
